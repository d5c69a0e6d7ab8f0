// Lists the places that may parse JSON without limits. All others use src/core/json/read-json.ts.
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { test } from "node:test";

/** They read what the bot itself has stored, or what a person checks with the command line. */
const ownRecords = ["src/store/", "src/audit/"];

/** File → how many calls it has, by why their text needs no limit. */
const allowed: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  "the reader itself": { "src/core/json/read-json.ts": 1, "src/core/json/read-large-json.ts": 1 },
  "one string of a text that the reader has taken": { "src/features/approval-service/model/strict-json.ts": 1 },
  "in a worker with its own limits": { "src/integrations/yaml/split.ts": 1 },
  "written by the same code a moment before": {
    "src/changes/runbook.ts": 1,
    "src/app/web/passkey-form.ts": 1,
    "src/changes/display/runbook.ts": 1,
    "src/features/runbooks/model/step-verbs.ts": 1,
    "src/features/approval-service/model/verb.ts": 1,
    "src/config/sections/named/version.ts": 1,
    "src/config/sections/runbooks/runbooks.ts": 1,
    "src/kubernetes/drifted.ts": 1,
    "src/features/agents/mcp/page-cache.ts": 1,
    "src/features/agents/mcp/tools.ts": 1,
  },
  "the program's own files, records and control socket": {
    "src/cli/accept/log.ts": 1,
    "src/cli/audit-export-to.ts": 1,
    "src/cli/doctor/accepted.ts": 1,
    "src/cli/doctor/keys.ts": 1,
    "src/cli/policy-replay.ts": 1,
    "src/integrations/kubernetes/recent/recent.ts": 1,
    "src/app/server/control-client.ts": 1,
    "src/app/version.ts": 1,
  },
};

/** `changeDisplay(change).json()` writes JSON, and is not the method of a response. */
const parses = /\bJSON\s*\.\s*parse\b|(?<!Display\(\w+\))\.json(?:<[^>]*>)?\(\s*\)/g;
const comments = /^\s*(?:\/\/|\/?\*).*$/gm;

test("Guarantee (input): JSON from outside is parsed only by the reader that counts values and depth first", () => {
  const found = globSync("src/**/*.ts")
    .filter((file) => !ownRecords.some((folder) => file.startsWith(folder)))
    .map((file) => [file, readFileSync(file, "utf8").replace(comments, "").match(parses)?.length ?? 0] as const)
    .filter(([, calls]) => calls > 0);
  assert.deepEqual(Object.fromEntries(found), Object.assign({}, ...Object.values(allowed)));
});
