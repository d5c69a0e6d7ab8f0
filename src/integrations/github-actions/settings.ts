// The configuration schema of a GitHub Actions server, apart from its address and token.

import * as s from "../../core/config/settings.ts";
import { at, type Json, textAt } from "../../core/json/json.ts";
import { readDuration } from "../../core/verbs/read-args.ts";
import { appSetting, checkApp } from "../system/github-app.ts";

const patternSetting = (pattern: string, example: string) =>
  s.kind<string>({ type: "string", pattern, examples: [example] });

export const settings = s.object(
  "Its own settings.",
  ["repositories"],
  {
    repositories: s.list(
      "The only repositories that the bot works on.",
      patternSetting("^[A-Za-z0-9_-]+/[A-Za-z0-9._-]+$", "acme/shop")("OWNER/NAME."),
      { minItems: 1, maxItems: 20 },
    ),
    app: appSetting,
    people: s.map(
      "GitHub logins, each with the person's Slack member id. Whoever triggers a deployment can't approve it.",
      patternSetting("^[UW][A-Z0-9]+$", "U024BE7LH")("A Slack member id."),
      { default: {} },
    ),
    protects: s.object("Makes the bot a deployment protection rule. Needs `app`.", ["environments"], {
      environments: s.list(
        "The GitHub environments whose deployments wait for approval.",
        patternSetting("^[A-Za-z0-9]([A-Za-z0-9 ._-]{0,98}[A-Za-z0-9])?$", "production")("Its name."),
        { minItems: 1, maxItems: 10 },
      ),
      webhookSecretEnv: s.variable(
        "The environment variable with the secret of the webhook `POST /github`. By default the bot only polls.",
      ),
      pollEvery: s.duration("How often the bot looks for waiting deployments. At least 10s.", { default: "1m" }),
      adoptWithin: s.duration("How long a deployment may wait for a requester before it is rejected.", {
        default: "1h",
      }),
    }),
  },
  { check },
);

export type Settings = s.ValueOf<typeof settings>;

function check(written: Json): readonly s.Problem[] {
  const has = (key: string) => at(written, key) !== undefined;
  const everyMs = readDuration(textAt(written, "protects", "pollEvery"));
  const problems: s.Problem[] = [];
  if (has("protects") && !has("app"))
    problems.push({ path: ["protects"], message: "Only a GitHub App can be a protection rule. Add “app”." });
  problems.push(...checkApp(written));
  if (typeof everyMs === "number" && everyMs < 10_000)
    problems.push({ path: ["protects", "pollEvery"], message: "Write 10s or more: GitHub limits the calls per hour." });
  return problems;
}
