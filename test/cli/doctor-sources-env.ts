// Runs doctor's check of outside systems on the example configuration with one more server.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { TestContext } from "node:test";
import { stringify } from "yaml";
import type { CheckContext } from "../../src/cli/doctor/finding.ts";
import { checkSystems } from "../../src/cli/doctor/systems.ts";
import { readConfigFile } from "../../src/cli/settings.ts";
import { isConfigErrors } from "../../src/config/load.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";

const example = readFileSync(new URL("../../countersign.example.yaml", import.meta.url), "utf8");

/** `servers`: section → its one server, which holds the cluster production. Returns the findings about it, one a line. */
export async function doctorOn(t: TestContext, servers: Readonly<Record<string, object>>): Promise<string> {
  const sections = Object.entries(servers).map(([section, server]) => [
    section,
    [{ allowPrivateNetwork: true, clusters: "production", ...server }],
  ]);
  const file = writeTemporaryFile(t, "countersign.yaml", `${example}\n${stringify(Object.fromEntries(sections))}`);
  const config = readConfigFile(file);
  assert.ok(!isConfigErrors(config), JSON.stringify(config));
  const findings = await checkSystems({ config, secrets: {} } as CheckContext);
  return findings
    .filter(({ what }) => !/^(rules for|changes in|access target) /.test(what))
    .map(({ level, what, saw, fix }) => `${level} ${what}: ${saw} ${fix}`)
    .join("\n");
}
