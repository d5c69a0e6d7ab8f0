// Tests `countersign ops` with Helm and with a command in a pod, and the exit codes of a failure and an expiry.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { podCommandsLine, podCommandsSection } from "../../demo/pod-commands.ts";
import { hourMs } from "../../src/core/time/duration.ts";
import { sharedAgentTestEnv } from "../support/agents.ts";
import { requestIn } from "../support/chat.ts";
import { storedRelease, useFakeHelm } from "../support/helm-release.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { opsOptions, runApproved, startOps, type Words, writeFiles } from "../support/ops.ts";
import { ofRelease, serveCharts } from "../support/published-charts.ts";

const rules = `    - { name: named, when: { verbs: [exec, helm install, helm upgrade, helm uninstall] }, approvals: { count: 1, from: [payments-leads, platform] } }
    - { name: outputs, when: { verbs: output }, allow: true }
`;

useFakeHelm({ after });
const shelf = await serveCharts({ after });
shelf.publish({ name: "note", objects: [ofRelease("ConfigMap", "", { data: { text: "{{ .Values.text }}" } })] });

const testEnv = await sharedAgentTestEnv({
  ...opsOptions,
  config: (text) =>
    opsOptions.config(text).replace("    default: true\n", `$&${podCommandsLine}`).replace("  rules:\n", `$&${rules}`) +
    podCommandsSection("production") +
    shelf.section,
  async seed({ cluster: { objects } }) {
    const rbac = { apiVersion: "rbac.authorization.k8s.io/v1", metadata: { name: "everything" } };
    objects.put({ ...rbac, kind: "ClusterRole", rules: [{ apiGroups: ["*"], resources: ["*"], verbs: ["*"] }] });
    const subjects = [{ kind: "Group", name: "system:authenticated" }];
    objects.put({
      ...rbac,
      kind: "ClusterRoleBinding",
      roleRef: { kind: "ClusterRole", name: "everything" },
      subjects,
    });
  },
});
const ops = (words: Words) => startOps(testEnv, words).result;

test("a release is installed, upgraded and uninstalled with Helm's own lines", async () => {
  const succeeds = async (line: string): Promise<string> => {
    const { code, all } = await runApproved(testEnv, line);
    assert.equal(code, 0, all);
    return all;
  };
  const folder = writeFiles(testEnv, { "values.yaml": "text: one, and two" });

  await succeeds(`helm install memo company/note -n shop --cluster production -f ${folder}/values.yaml`);
  assert.deepEqual(storedRelease(testEnv, "shop", "memo").config, { text: "one, and two" });

  const upgrade = "helm upgrade --install memo company/note -n shop --wait --set text=three";
  assert.match(await succeeds(upgrade), /keeps its own chart/);
  assert.deepEqual(storedRelease(testEnv, "shop", "memo").config, { text: "three" });
  assert.match((await ops(`${upgrade}4 --atomic`)).err, /can't take --atomic/);

  await succeeds("helm uninstall memo -n shop");
  assert.equal(storedRelease(testEnv, "shop", "memo"), undefined);
});

test("a chart's name that is also a local folder is never taken for a published chart", async () => {
  const { code, err } = await ops("helm upgrade --install memo test -n shop --set text=a --no-wait");
  assert.deepEqual([code, /Helm would take the chart from your files at test/.test(err)], [1, true]);
});

test("the answer of a command in a pod is its whole output, and its failure exits with 5", async () => {
  const stdout = Array.from({ length: 50 }, (_, at) => `line ${at}\n`).join("");
  testEnv.cluster.execs.play = ({ command }) => (command.includes("bad") ? { stderr: "no key\n", end: 3 } : { stdout });

  const done = await runApproved(testEnv, "exec shop/cart flush-cache key=good --json");
  assert.deepEqual([done.code, JSON.parse(done.out).answer?.trimEnd()], [0, stdout.trimEnd()], done.all);

  const failed = await runApproved(testEnv, "exec shop/cart flush-cache key=bad");
  assert.deepEqual([failed.code, failed.out.endsWith("\nno key\n")], [5, true], failed.all);
});

test("the limit on waiting requests is worded for a terminal", async () => {
  await testEnv.reconfigure((text) => text.replace("openProposals: 50", "openProposals: 1"));
  const id = requestIn((await ops("scale shop/search 6 --no-wait")).out);
  const { err } = await ops("scale shop/search 7 --no-wait");
  assert.match(err, new RegExp(`^You have reached the limit of waiting requests from terminals and agents .1.: ${id}`));
  assert.equal((await ops(["cancel", id])).code, 0);
});

test("a request that nobody approves in time exits with 4", async () => {
  const id = requestIn((await ops("scale shop/search 5 --no-wait")).out);
  await testEnv.stopBot();
  const clock = new JumpClock("real");
  clock.jump(3 * hourMs);
  await testEnv.startBot({ ...opsOptions.bot, clock });

  const { code, all } = await ops(["wait", id]);
  assert.equal(code, 4, all);
});
