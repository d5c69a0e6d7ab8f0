// Gives the same lines to the bot, through Slack, and to the real kubectl in a shell, and compares what they print.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { parse } from "yaml";
import { startTestCluster } from "../../cluster/start.ts";
import { createNamespace, output, type TestCluster } from "../../cluster/test-cluster.ts";
import { sendCommand } from "../../support/chat.ts";
import { ana, type BotEnv, startBotEnv } from "../../support/test-env.ts";
import { generateReads } from "./generated-reads.ts";
import { definition, namespaces, objects } from "./objects.ts";

let cluster: TestCluster;
let bot: BotEnv;
const cleanUp: (() => Promise<void>)[] = [];
const admin = (...args: readonly string[]) => output(cluster.kubectl("admin", ...args));
const create = (items: readonly object[]) =>
  output(
    cluster.kubectlWithInput("admin", JSON.stringify({ apiVersion: "v1", kind: "List", items }), "create", "-f", "-"),
  );

before(async () => {
  cluster = await startTestCluster();
  await create([definition]);
  for (const namespace of namespaces) await createNamespace(cluster, namespace);
  await admin("wait", "--for=condition=Established", "crd", definition.metadata.name);
  await create(objects);
  await admin("wait", "--for=condition=Ready", "pods", "-A", "-l", "compared");
  // This refreshes kubectl's cache of categories.
  await admin("api-resources", "--api-group", definition.spec.group).catch(() => "");
  bot = await startBotEnv(
    { after: (work) => void cleanUp.push(work) },
    {
      directory: mkdtempSync(join(tmpdir(), "countersign-real-")),
      config: (text) => `${text}limits: { commandsPerMinute: 1000 }\n`,
      kubeconfig: cluster.kubeconfig("countersign"),
      context: cluster.name,
    },
  );
  await bot.startBot();
});
after(async () => {
  for (const work of cleanUp) await work();
  await cluster.kubectl("admin", "delete", "crd", definition.metadata.name);
  await cluster.kubectl("admin", "delete", "namespace", ...namespaces, "--wait=false");
  await cluster.stop();
});

async function fromKubectl(line: string): Promise<string> {
  const [command, ...stages] = line.split(" | ");
  const words = execFileSync("sh", ["-fc", `printf '%s\\n' ${command}`], { encoding: "utf8" });
  const input = await admin(...words.trimEnd().split("\n"));
  const env = { PATH: process.env.PATH, LC_ALL: "C" };
  return spawnSync("sh", ["-c", ["cat", ...stages].join(" | ")], { input, env, encoding: "utf8" }).stdout;
}

const sharedFiles = () => bot.slack.directMessages(ana).flatMap(({ files }) => files);

/** The answer's file, or else its code. Without either, all of its text. */
async function fromBot(line: string): Promise<string> {
  const earlier = sharedFiles().length;
  const text = await sendCommand(bot, ana, `kubectl ${line}`);
  if (/The file \S+ has all of it/.test(text)) {
    const file = await bot.slack.waitUntil(() => sharedFiles()[earlier], "the file");
    return String(bot.slack.file(file)?.content);
  }
  const elements = bot.slack
    .ephemerals(ana)
    .at(-1)
    .blocks.flatMap((block) => block.elements ?? []);
  const code = elements.filter(({ type }) => type === "rich_text_preformatted");
  return code.length === 0 || text.includes("Left out")
    ? text
    : code.map((one) => one.elements.map((part) => part.text).join("")).join("\n");
}

/** Ages move on between the two reads, and the widths of their columns with them. */
function comparable(line: string, text: string): string {
  if (/-oyaml$/.test(line)) return JSON.stringify(parse(text, { version: "1.1" }), null, 1);
  return text
    .replaceAll(/\b(?:\d+m)?\d+s\b|\b[1-9]m\b(?= |$)/gm, "AGE")
    .replaceAll(/(?<=\S) {2,}/g, "  ")
    .replaceAll(/[ \t]+$/gm, "")
    .trim();
}

async function findDifferences(lines: readonly string[]): Promise<readonly string[]> {
  const differences: string[] = [];
  for (const line of lines) {
    const texts = await Promise.all([fromBot(line), fromKubectl(line)]);
    const [ours = [], theirs = []] = texts.map((text) => comparable(line, text).split("\n"));
    const at = [...ours, undefined].findIndex((text, index) => text !== theirs[index]);
    if (at !== -1)
      differences.push(`${line}\n  line ${at + 1} of the bot: ${ours[at]}\n  and of kubectl: ${theirs[at]}`);
  }
  return differences;
}

test("generated reads give kubectl's objects, order and values", async () => {
  const lines = await generateReads(
    Number(process.env.PROPERTY_SEED ?? 1),
    process.env.PROPERTY_RUNS === "full" ? 250 : 50,
  );
  // Without a pipe, a table is laid out for a phone.
  const asText = lines.map((line) =>
    /-o name|yaml|json|custom-|--no-headers/.test(line) ? line : `${line} | head -999`,
  );
  assert.deepEqual(await findDifferences(asText), []);
});

test("a pipe finds what the shell's programs find in kubectl's output", async () => {
  const lines = [
    "get pods -o yaml | grep image:",
    "get pods -o yaml | grep -E 'cpu|IP|Timestamp|uid'",
    "get cm/ant spr/ant -o yaml | head -99",
    "get pods --show-labels | grep tier=web",
    "get pods | grep -v '1/1 *Running'",
    "get pods --sort-by=.spec.containers[0].resources.requests.memory | head -3",
    "get pods | tail -n +2 | awk '{print $2, $3}' | sort | uniq -c",
    "get spr --no-headers | sort -k2 -n",
    "get deploy -o name | cut -d/ -f2 | sort -r",
    `get pods -o jsonpath="{.items[*].spec['initContainers', 'containers'][*].image}" | tr -s '[[:space:]]' '\\n' | sort`,
    'get pods -o jsonpath="{range .items[*]}{.metadata.name}{\\"\\n\\"}{end}"',
    "get events --field-selector type=Warning --sort-by=.lastTimestamp | tail -3",
    "events --types=Warning | tail -2",
    "describe pods | grep -E '^Name:|Image:|Node:|State:|Restart Count|QoS|Port|^IP|^Status'",
    "describe pod bee-10 | grep -A4 Requests",
    "describe pod cod ant --show-events | grep Scheduled",
    "describe pod ant | grep -A3 ^Conditions",
    "describe deploy -l extra | grep -E '^Replicas|Strategy|Image|^Selector'",
    "describe svc ant | grep -E 'Port|Type|^IP:'",
    "describe sprockets | grep Teeth",
    "api-resources | head -999",
    "api-resources --namespaced=false --verbs=list,delete -o name",
    'api-resources --api-group="" -o name',
    "api-versions",
    "describe spr cod | grep Teeth",
    "describe nodes | grep -E '^Name:|Taints|Unschedulable|Kubelet Version'",
    "describe nodes | grep -A2 'Allocated resources' | head -2",
  ];
  assert.deepEqual(await findDifferences(lines.map((line) => `-n ${namespaces[0]} ${line}`)), []);
});
