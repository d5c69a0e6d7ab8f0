// `incident`: declares an incident. Only its title is required.

import { bold } from "../../core/messages/message.ts";
import { notice } from "../../core/messages/notice.ts";
import { severities } from "../../core/records/incident-status.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { oneLine } from "../../core/text/one-line.ts";
import { defineOwn } from "../../core/verbs/action.ts";
import { escapedText } from "../../core/verbs/command-text.ts";
import type { ArgsOf } from "../../core/verbs/params.ts";
import { flag, onOff, parsedFlag } from "../../core/verbs/params.ts";
import {
  commandButton,
  headline,
  incidentChannelSpan,
  joinButton,
} from "../../features/incidents/model/message-parts.ts";
import { maxIncidentTitleLength } from "../../features/incidents/model/open.ts";
import { proseField, proseParam, readSeverity, textField } from "./params.ts";
import { classifyTitle, withoutDeclaringWord } from "./title.ts";

const params = {
  title: proseParam("what is wrong; a workload that it names becomes the incident's service", maxIncidentTitleLength),
  on: flag({ usage: "TARGET", summary: "the service, where the title does not name it" }),
  severity: parsedFlag({ usage: "P0..P3", summary: "default: what an alert proposes, or P2" }, readSeverity),
  private: onOff("only invited people see it"),
  new: onOff("even though an open incident is about the same"),
  what: proseField("what is wrong", maxIncidentTitleLength),
};

export const declare = defineOwn({
  name: "incident",
  stops: false,
  summary: "Declare an incident",
  examples: ["incident checkout is failing", "incident a key has leaked --private --severity P1"],
  params,
  needs: ["incidents", "catalogue"],
  form: async (_, args, { message: source }) => {
    if (withoutDeclaringWord(args.title) !== "") return null;
    const initial = oneLine(
      source?.text
        .trim()
        .split("\n")[0]
        ?.replaceAll(/ \(https?:\S+\)/g, "") ?? "",
      maxIncidentTitleLength,
    );
    const intro = args.private
      ? "Only people whom you invite will see it."
      : "The bot opens a public channel, calls on-call and looks for the cause.";
    return {
      title: "Declare an incident",
      submit: "Declare",
      intro,
      text: `incident${formatFlags({ ...args, on: undefined, severity: undefined })}`,
      reopen: escapedText(`incident${formatFlags(args)}`),
      byParams: true,
      fields: [
        textField("what", "What is wrong?", initial),
        {
          ...textField("severity", "Severity", args.severity ?? ""),
          hint: "P0 is the worst. Left empty: what an alert proposes, or P2.",
          kind: "choice",
          optional: true,
          choices: severities,
        },
        {
          ...textField("on", "Service", args.on ?? ""),
          hint: "Left empty: the workload that the text names.",
          kind: "search",
          optional: true,
        },
      ],
    };
  },
  run: async ({ incidents, catalogue }, args, commandContext) => {
    const title = withoutDeclaringWord(args.title) || args.what;
    const forceCommand = `incident "${title.replaceAll(/["`]/g, "'")}"${formatFlags({ ...args, new: true })}`;
    const verbs = catalogue.verbs.map(({ name }) => name);
    const kind = args.new || args.title === "" ? "title" : classifyTitle(title, verbs);
    if (kind !== "title") return askFirst(kind, { typed: args.title, forceCommand });
    const declaration = await incidents.declare(
      { title, on: args.on, severity: args.severity, isPrivate: args.private, isNew: args.new },
      commandContext,
    );
    if (isRefusal(declaration)) return declaration;
    const { incident, isNew } = declaration;
    if (isNew)
      return {
        ...notice("ok", [
          `${incident.id} is declared: ${title}. The bot creates #${incident.room.name} and invites you.`,
        ]),
        // Slack does not show a slash command, so the person is told how it was understood.
        repeats: commandContext.isPressed === true ? incident.announcedIn : null,
      };
    return notice(
      "info",
      [
        `${incident.id} is already open: `,
        bold(headline(incident)),
        " in ",
        incidentChannelSpan(incident),
        ". Is it the same?",
      ],
      [
        { ...joinButton(incident), style: "primary" },
        commandButton("No, declare a new one", escapedText(forceCommand)),
      ],
    );
  },
});

function formatFlags({ on, severity, private: isPrivate, new: isNew }: ArgsOf<typeof params>): string {
  return [on && ` --on ${on}`, severity && ` --severity ${severity}`, isPrivate && " --private", isNew && " --new"]
    .filter(Boolean)
    .join("");
}

/** After `no-such-verb`, the line is read again as a phrase. A possible title is not, so its button is always shown. */
function askFirst(
  kind: "command" | "doubtful",
  { typed, forceCommand }: Record<"typed" | "forceCommand", string>,
): Refusal {
  const hint = "One incident, with its lead: `/ops incident show`. List of commands: `/ops help`";
  const choices = [
    { label: "List incidents", command: "incidents" },
    { label: "Declare it", command: escapedText(forceCommand) },
  ];
  // As a phrase, “incident list open” would mean to open one.
  const refusal =
    kind === "command" && !/\b(?:open|new)/i.test(typed)
      ? refuse("no-such-verb", `There is no command “incident ${typed}”, and nothing was declared.`, hint, choices)
      : refuse("not-confirmed", `Nothing was declared yet. Is “${typed}” a new incident?`, hint, choices);
  return { ...refusal, isOffer: true };
}
