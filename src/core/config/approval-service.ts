// Defines the configuration section `approval-service`: its callers, their limits and their callback URLs.
import { at, type Json, listAt, textAt } from "../json/json.ts";
import type { ServiceSettings } from "../ports/statements.ts";
import { approvalService } from "../records/statement.ts";
import { dayMs } from "../time/duration.ts";
import { readDuration } from "../verbs/read-args.ts";
import * as s from "./settings.ts";

const patternSetting = (pattern: string, example: string) =>
  s.kind<string>({ type: "string", pattern, examples: [example] });
const urlSetting = (example: string) => patternSetting("^https?://[^ @?#]{1,300}$", example);

const caller = s.object(
  "One gateway or pipeline.",
  ["name", "tokenEnv"],
  {
    name: patternSetting(
      "^[a-z0-9][a-z0-9-]{0,31}$",
      "gateway",
    )("Its name on cards, in rules, and in `aud` of its statements."),
    tokenEnv: s.variable("The environment variable with its own bearer token, of 16 characters or more."),
    clusters: s.names("Clusters that its actions are about. Their freezes hold for it. By default every freeze does.", {
      default: [],
      examples: ["production"],
    }),
    requestsPerMinute: s.whole("How often it may ask, at each replica. It may poll ten times as often.", {
      default: 30,
      minimum: 1,
      maximum: 600,
    }),
    maxOpen: s.whole("How many of its requests may be open at once.", { default: 20, minimum: 1, maximum: 1_000 }),
    validFor: s.duration("How long an approval is valid once it is signed, from 1m to 24h.", { default: "10m" }),
    callbacks: s.list(
      "The only addresses that it may name as `callback`.",
      urlSetting("https://ci.example.com/countersign")("A whole address."),
      { default: [], maxItems: 20 },
    ),
    caFile: s.file("A file of certificates (PEM) to trust for its callbacks instead of the usual ones."),
    allowPrivateNetwork: s.flag("Allow callbacks into a private network. `http` needs it.", { default: false }),
  },
  { check: (written) => [...validForProblems(written), ...callbackProblems(written)] },
);

export const serviceSection: s.Section<ServiceSettings> = {
  name: approvalService,
  setting: s.object("Lets gateways and pipelines ask for approvals: `POST /approvals`.", ["issuer", "callers"], {
    issuer: urlSetting("https://countersign.example.com")(
      "The bot's address for callers. It is `iss` of every statement.",
    ),
    callers: s.list("Who may ask.", caller, {
      minItems: 1,
      maxItems: 100,
      check: (written) => [...findDuplicates(written, "name"), ...findDuplicates(written, "tokenEnv")],
    }),
  }),
};

function findDuplicates(callers: Json, key: string): readonly s.Problem[] {
  const all = listAt(callers).map((entry) => textAt(entry, key));
  return all.flatMap((actual, index) =>
    all.indexOf(actual) === index
      ? []
      : [{ path: [index, key], message: `Two callers have the ${key} “${actual}”. Give each its own.`, actual }],
  );
}

function validForProblems(written: Json): readonly s.Problem[] {
  const actual = textAt(written, "validFor");
  const ms = readDuration(actual || "10m");
  const isInRange = typeof ms === "number" && ms >= 60_000 && ms <= dayMs;
  return isInRange ? [] : [{ path: ["validFor"], message: "Write a time from 1m to 24h.", actual }];
}

function callbackProblems(written: Json): readonly s.Problem[] {
  return listAt(written, "callbacks").flatMap((entry, index) => {
    const [path, actual] = [["callbacks", index], String(entry)];
    if (!URL.canParse(actual))
      return [{ path, message: "Write an address such as https://ci.example.com/countersign.", actual }];
    if (actual.startsWith("https:") || at(written, "allowPrivateNetwork") === true) return [];
    return [{ path, message: "Write https, or set allowPrivateNetwork: http is for private networks only." }];
  });
}
