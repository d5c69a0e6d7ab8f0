// Adds to each person the schedules for which they are on call now.
import type { Person } from "../../core/person.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { OnCall, OnCallShifts } from "../../core/ports/on-call.ts";
import type { People } from "../../core/ports/people.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";

/** An unknown schedule gives nobody rights and restricts everybody, because anybody may be on call in it. */
export function peopleWithOnCall(people: People, onCall: OnCall, clock: Clock): People {
  return {
    ...people,
    async person(userId) {
      const person = await people.person(userId);
      return isRefusal(person) ? person : { ...person, ...(await onCallFields(person, onCall, clock.now())) };
    },
  };
}

async function onCallFields(
  { account }: Person,
  onCall: OnCall,
  at: number,
): Promise<Pick<Person, "onCall" | "unknownSchedules">> {
  const names = onCall.schedules();
  const found = await Promise.all(names.map((name) => onCall.onShift(name, at)));
  const namesWhere = (matches: (shifts: OnCallShifts | Refusal) => boolean) =>
    names.filter((_, index) => {
      const shifts = found[index];
      return shifts !== undefined && matches(shifts);
    });
  const unknown = namesWhere(isRefusal);
  return {
    onCall: namesWhere((shifts) => !isRefusal(shifts) && shifts.now.some(({ userId }) => userId === account.userId)),
    ...(unknown.length === 0 ? {} : { unknownSchedules: unknown }),
  };
}
