// `followup`: adds, completes, reassigns or postpones an incident follow-up, or creates its ticket.

import { examplePart } from "../../core/hint.ts";
import type { Message } from "../../core/messages/message.ts";
import { notice } from "../../core/messages/notice.ts";
import { type PersonRef, toPersonRef } from "../../core/person.ts";
import type { Ports } from "../../core/ports/index.ts";
import type { FollowUpId } from "../../core/records/follow-up.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { defineOwn } from "../../core/verbs/action.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import {
  flag,
  optionalParsedWord,
  optionalWord,
  parsedFlag,
  parsedWord,
  withKeyword,
} from "../../core/verbs/params.ts";
import type { IncidentFollowUp } from "../../features/incidents/model/follow-up-listing.ts";
import { dueText, readDue } from "../../features/incidents/model/follow-ups/dates.ts";
import { followUpId, followUpLine } from "../../features/incidents/model/follow-ups/format.ts";
import type { FollowUpAct } from "../../features/incidents/model/follow-ups-port.ts";
import { incidentParam, proseField, proseParam, textField } from "./params.ts";
import { readMention } from "./role.ts";

const maxTextLength = 500;
const needs = ["followUps", "incidents", "people"] as const;
type NeededPorts = Pick<Ports, (typeof needs)[number]>;

function readId(text: string): FollowUpId | Refusal {
  const [, incident, number] = /^(?:(?:inc-)?([1-9]\d{0,8})\.)?([1-9]\d{0,2})$/i.exec(text) ?? [];
  return number === undefined
    ? refuse(
        "bad-argument",
        `“${text}” is not the id of a follow-up.`,
        "Write it like inc-12.3. To see yours: `/ops followups`",
      )
    : { incident: incident && `inc-${incident}`, number: Number(number) };
}

const id = parsedWord(
  { usage: "ID", summary: "such as inc-12.3; in the incident's channel, 3", hasExample: true },
  readId,
);
const personParam = { usage: "@PERSON", summary: "default: you" };

async function findOwner(
  { people }: NeededPorts,
  userId: string | undefined,
  commandContext: CommandContext,
): Promise<PersonRef | Refusal> {
  const found = userId === undefined ? commandContext.person : await people.person(userId);
  return isRefusal(found) ? found : toPersonRef(found);
}

function renderReply(
  { incidents }: NeededPorts,
  entry: IncidentFollowUp | Refusal,
  commandContext: CommandContext,
): Message | Refusal {
  if (isRefusal(entry)) return entry;
  const { doneAt, ticket, filing } = entry.followUp;
  if (entry.incident.isPrivate && commandContext.channelId !== entry.incident.room.channelId)
    return notice("ok", [`${followUpId(entry)} is ${doneAt === null ? "saved" : "done"}.`]);
  return notice("ok", [
    ...followUpLine(entry, { now: commandContext.requestedAt, config: incidents.config() }),
    ...(doneAt !== null && ticket !== null ? [" · Please close the ticket too."] : []),
    ...(doneAt === null && ticket === null && filing?.trouble === null ? [" · Its ticket follows."] : []),
  ]);
}

async function changeFollowUp(
  ports: NeededPorts,
  followUpRef: FollowUpId,
  act: FollowUpAct,
  commandContext: CommandContext,
): Promise<Message | Refusal> {
  if ((followUpRef.incident ?? commandContext.incident) === undefined)
    return refuse(
      "no-such-incident",
      "This is not an incident's channel.",
      `Write the whole id, like inc-12.${followUpRef.number}. To see yours: \`/ops followups\``,
    );
  return renderReply(ports, await ports.followUps.act(followUpRef, act, commandContext), commandContext);
}

const add = defineOwn({
  name: "followup",
  stops: false,
  summary: "Add a follow-up to an incident",
  examples: ["followup alert on missing keys", "followup inc-12 test the restore --owner @U024BE7LH --due friday"],
  params: {
    text: proseParam("what is to be done; default: a form", maxTextLength),
    owner: parsedFlag(personParam, readMention),
    due: flag({ usage: "DATE", summary: "friday, 3d, 2w or YYYY-MM-DD; default: 2w" }),
    incident: incidentParam,
    what: proseField("what is to be done", maxTextLength),
  },
  needs,
  form: async (ports, args, commandContext) => {
    if (args.text !== "" && commandContext.isPressed !== true) return null;
    const incident = await ports.incidents.find(args.incident, commandContext);
    if (isRefusal(incident)) return incident;
    const owner = await findOwner(ports, args.owner, commandContext);
    if (isRefusal(owner)) return owner;
    const config = ports.incidents.config();
    const dueAt = readDue(args.due ?? "2w", { now: commandContext.requestedAt, config });
    if (isRefusal(dueAt)) return dueAt;
    const ticket =
      config.tracker === undefined
        ? ""
        : ` ${incident.isPrivate ? "Only its id" : "It"} goes into a ticket in ${config.tracker.project}.`;
    return {
      title: "Add a follow-up",
      intro: `For ${incident.id}. ${owner.name} owns it, and it is due ${dueText(dueAt, config)}.${ticket}`,
      text: `followup ${incident.id} --owner @${owner.userId} --due ${dueText(dueAt, config)}`,
      fields: [textField("what", "What is to be done?", args.text)],
    };
  },
  run: async (ports, args, commandContext) => {
    const text = args.what || args.text;
    if (text === "")
      return refuse("missing-argument", "The follow-up has no text.", examplePart("followup test the restore"));
    // A guessed command must not become a ticket.
    if (
      /^(list|help|--help|mine|open|(close|delete|remove|reassign|reopen) \d+|(\S+ )?inc-\d+\.\d+( \S+)?)$/i.test(
        args.text,
      )
    )
      return refuse(
        "no-such-verb",
        `There is no command “followup ${text}”.`,
        "There are followup done, assign, postpone and ticket. To list them: `/ops followups`",
      );
    const owner = await findOwner(ports, args.owner, commandContext);
    return isRefusal(owner)
      ? owner
      : renderReply(
          ports,
          await ports.followUps.add(args.incident, { text, owner, due: args.due }, commandContext),
          commandContext,
        );
  },
});

const idOnlyVerb = (kind: "done" | "ticket", summary: string) =>
  defineOwn({
    name: `followup ${kind}`,
    stops: false,
    summary,
    examples: [`followup ${kind} inc-12.3`],
    params: { id },
    needs,
    run: (ports, args, commandContext) => changeFollowUp(ports, args.id, { kind }, commandContext),
  });

const assign = defineOwn({
  name: "followup assign",
  stops: false,
  summary: "Give a follow-up to another owner",
  examples: ["followup assign inc-12.3 to @U024BE7LH"],
  params: { id, to: withKeyword("to", optionalParsedWord(personParam, readMention)) },
  needs,
  run: async (ports, args, commandContext) => {
    const owner = await findOwner(ports, args.to, commandContext);
    return isRefusal(owner) ? owner : changeFollowUp(ports, args.id, { kind: "assign", owner }, commandContext);
  },
});

const postpone = defineOwn({
  name: "followup postpone",
  stops: false,
  summary: "Move a follow-up's due date",
  examples: ["followup postpone inc-12.3", "followup postpone inc-12.3 to friday"],
  params: {
    id,
    to: withKeyword("to", optionalWord({ usage: "DATE", summary: "a day, or how much later; default: 1w" })),
  },
  needs,
  run: (ports, args, commandContext) =>
    changeFollowUp(ports, args.id, { kind: "postpone", due: args.to ?? "1w" }, commandContext),
});

export const followUpVerbs = [
  add,
  idOnlyVerb("done", "Mark a follow-up as done"),
  assign,
  postpone,
  idOnlyVerb("ticket", "Create a follow-up's missing ticket"),
] as const;
