// `oncall`: shows who is on call, until when, and who is next.

import { bold, message, type Part, personName, type Text, time } from "../../core/messages/message.ts";
import type { OnCallShifts, Shift } from "../../core/ports/on-call.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { optionalWord } from "../../core/verbs/params.ts";

interface ScheduleShifts {
  readonly schedule: string;
  readonly shifts: OnCallShifts | Refusal;
}

export const oncall = defineRead({
  name: "oncall",
  usableBy: ["runbooks", "schedules"],
  shows: [],
  summary: "Show who is on call",
  examples: ["oncall", "oncall payments"],
  params: { schedule: optionalWord({ usage: "SCHEDULE", summary: "one schedule; all if left out" }) },
  needs: ["onCall", "clock"],
  observe: async ({ onCall, clock }, { schedule }): Promise<readonly ScheduleShifts[] | Refusal> => {
    if (schedule !== undefined) {
      const shifts = await onCall.onShift(schedule, clock.now());
      return isRefusal(shifts) ? shifts : [{ schedule, shifts }];
    }
    const names = onCall.schedules();
    return Promise.all(
      names.map(async (name) => ({ schedule: name, shifts: await onCall.onShift(name, clock.now()) })),
    );
  },
  answer: (schedules) => {
    if (schedules.length === 0)
      return message("No on-call schedule is configured.", [
        {
          kind: "text",
          icon: "info",
          text: ["No on-call schedule is configured, so everyone who can approve is notified."],
        },
      ]);
    return message("Who is on call", schedules.flatMap(scheduleParts));
  },
});

/** Names are formatted as mentions. That notifies nobody, because only one person sees the answer. */
function scheduleParts({ schedule, shifts }: ScheduleShifts): readonly Part[] {
  if (isRefusal(shifts)) return [{ kind: "text", icon: "warn", text: [bold(schedule), `: ${shifts.message}`] }];
  const { now, next } = shifts;
  const currentText: Text = now.length === 0 ? [": nobody is on call now"] : [": ", ...shiftList(now)];
  const [soonest] = next;
  const nextText: Text =
    soonest === undefined
      ? ["; nobody is scheduled next."]
      : [
          "; next ",
          ...next.flatMap((shift, index) => withSeparator(index, next.length, renderPerson(shift))),
          " from ",
          time(soonest.from),
          ".",
        ];
  return [
    { kind: "text", icon: now.length === 0 ? "warn" : "ok", text: [bold(schedule), ...currentText, ...nextText] },
  ];
}

function shiftList(shifts: readonly Shift[]): Text {
  return shifts.flatMap((shift, index) =>
    withSeparator(index, shifts.length, [...renderPerson(shift), " until ", time(shift.until)]),
  );
}

function withSeparator(index: number, count: number, text: Text): Text {
  if (index === 0) return text;
  return [index === count - 1 ? " and " : ", ", ...text];
}

function renderPerson({ userId, label }: Shift): Text {
  return userId === null ? [`“${label}” (no Slack account known)`] : [personName(userId)];
}
