// Defines the configuration section `approval-service`: its callers, their limits and their callback URLs.
import { at, type Json, listAt, textAt } from "../json/json.ts";
import type { ServiceSettings } from "../ports/statements.ts";
import { approvalService } from "../records/statement.ts";
import { dayMs } from "../time/duration.ts";
import { readDuration } from "../verbs/read-args.ts";
import * as s from "./settings.ts";

const matching = (pattern: string, example: string) => s.kind<string>({ type: "string", pattern, examples: [example] });
const address = (example: string) => matching("^https?://[^ @?#]{1,300}$", example);

const caller = s.object(
  "One gateway or pipeline.",
  ["name", "tokenEnv"],
  {
    name: matching(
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
      address("https://ci.example.com/countersign")("A whole address."),
      { default: [], maxItems: 20 },
    ),
    caFile: s.file("A file of certificates (PEM) to trust for its callbacks instead of the usual ones."),
    allowPrivateNetwork: s.flag("Allow callbacks into a private network. `http` needs it.", { default: false }),
  },
  { check: (written) => [...lengthProblems(written), ...callbackProblems(written)] },
);

export const serviceSection: s.Section<ServiceSettings> = {
  name: approvalService,
  setting: s.object("Lets gateways and pipelines ask for approvals: `POST /approvals`.", ["issuer", "callers"], {
    issuer: address("https://countersign.example.com")(
      "The bot's address for callers. It is `iss` of every statement.",
    ),
    callers: s.list("Who may ask.", caller, {
      minItems: 1,
      maxItems: 100,
      check: (written) => [...twice(written, "name"), ...twice(written, "tokenEnv")],
    }),
  }),
};

function twice(callers: Json, key: string): readonly s.Problem[] {
  const all = listAt(callers).map((one) => textAt(one, key));
  return all.flatMap((came, index) =>
    all.indexOf(came) === index
      ? []
      : [{ path: [index, key], says: `Two callers have the ${key} “${came}”. Give each its own.`, came }],
  );
}

function lengthProblems(written: Json): readonly s.Problem[] {
  const came = textAt(written, "validFor");
  const ms = readDuration(came || "10m");
  const fits = typeof ms === "number" && ms >= 60_000 && ms <= dayMs;
  return fits ? [] : [{ path: ["validFor"], says: "Write a time from 1m to 24h.", came }];
}

function callbackProblems(written: Json): readonly s.Problem[] {
  return listAt(written, "callbacks").flatMap((one, index) => {
    const [path, came] = [["callbacks", index], String(one)];
    if (!URL.canParse(came))
      return [{ path, says: "Write an address such as https://ci.example.com/countersign.", came }];
    if (came.startsWith("https:") || at(written, "allowPrivateNetwork") === true) return [];
    return [{ path, says: "Write https, or set allowPrivateNetwork: http is for private networks only." }];
  });
}
