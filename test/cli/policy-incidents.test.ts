// Tests incident conditions in `policy check`, `policy why` and `policy test`.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { runCli } from "./capture.ts";

const configWith = (...rules: readonly string[]) =>
  writeTemporaryFile(
    { after },
    "countersign.yaml",
    `clusters: [{ name: production, environment: production }]
channels: { approvals: "#approvals", audit: "#audit" }
audit: { checkpoints: /mnt/checkpoints }
groups: [{ name: ops, members: [U024BE7LH, U024BE7LJ, U024BE7LK] }]
policy:
  rules:
    - { name: usual, when: { actions: change }, approvals: { count: 2, from: ops } }
    - { name: p0, when: { actions: change, severity: P0 }, approvals: { count: 1, from: ops }, replaces: usual }
${rules.map((rule, index) => `    - { name: r${index}, ${rule} }\n`).join("")}`,
  );

async function refusal(...rules: readonly string[]): Promise<string> {
  const { code, out, err } = await runCli(["policy", "check", configWith(...rules)]);
  assert.notEqual(code, 0);
  return out + err;
}

test("Guarantee (incidents): The bot rejects a policy in which an incident lets the requester act without approval", async () => {
  assert.match(await refusal("when: { verbs: restart, incident: open }, allow: true"), /act alone/);
  const between = "when: { verbs: [restart, scale] }, approvals: { count: 1, from: ops }, replaces: p0";
  assert.match(
    await refusal(between, "when: { verbs: restart }, allow: true, replaces: r0"),
    /leads to the incident rule “p0”/,
  );
});

test("a rule about reads or an unknown severity does not load", async () => {
  assert.match(await refusal("when: { verbs: logs, incident: open }, deny: Not now."), /only for changes/);
  assert.match(await refusal("when: { verbs: scale, severity: P7 }, deny: Not now."), /no severity “P7”/);
});

test("policy why and policy test suppose an incident", async () => {
  const [config, place] = [configWith(), "production:shop/deployment/checkout"];
  const why = async (setter: string) =>
    (
      await runCli(
        `policy why restart --config ${config} --on ${place} --as U024BE7LH --severity P0 --set-by ${setter}`.split(
          " ",
        ),
      )
    ).out;
  assert.match(await why("U024BE7LJ"), /^Needs 1 /);
  assert.match(await why("U024BE7LH"), /^Needs 2 .*requested this/s);
  const cases = [{}, { drill: true }, { elsewhere: true }, { on: "production:data/" }].map((more, index) => ({
    name: `case ${index}`,
    given: { verb: "restart", places: [place], incident: { severity: "P0", setBy: { groups: "ops" }, ...more } },
    expect: { approvals: { rules: index === 0 ? "p0" : "usual" } },
  }));
  const { out, err } = await runCli([
    "policy",
    "test",
    writeTemporaryFile({ after }, "cases.yaml", JSON.stringify({ cases })),
    "--config",
    config,
  ]);
  assert.match(out + err, /^All 4 cases/);
});
