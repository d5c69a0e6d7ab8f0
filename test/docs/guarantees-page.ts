// The page of guarantees: a test that is named "Guarantee (topic): sentence" holds that sentence.
import { globSync, readFileSync } from "node:fs";
import { basename } from "node:path";

/** Topics in the page's order, with their headings. */
const topics: Readonly<Record<string, string>> = {
  approvals: "Approvals",
  policy: "Policy",
  execution: "Executing changes",
  emergencies: "Freeze, halt and break-glass",
  access: "Temporary access",
  "sign-in": "Sign-in",
  kubernetes: "Kubernetes permissions and risks",
  accounts: "Automation accounts and reports",
  runbooks: "Runbooks and schedules",
  output: "Output of commands",
  databases: "Databases",
  incidents: "Incidents",
  diagnosis: "Diagnosis",
  delivery: "Delivery",
  git: "Changes through Git",
  statements: "Approval service",
  agents: "Agents (MCP)",
  watches: "Watches",
  operators: "Operators of external platforms",
  clusters: "Systems that serve several clusters",
  slack: "Slack",
  phrases: "Phrases in ordinary English",
  conversation: "“It” and “that”",
  input: "Untrusted input",
  secrets: "Secrets",
  audit: "Audit log",
  crashes: "Crashes and clocks",
  packages: "Dependencies",
  "data quality": "Data quality",
};

interface Guarantee {
  readonly topic: string;
  readonly sentence: string;
  readonly file: string;
}

/** In one name for many cases, `…: ${name}`, the sentence ends where the case begins. */
const named = /["`]Guarantee \(([^)]+)\): ([^"`$]+?)(?:: \$\{[^"`]*)?["`]/g;

function guaranteesOf(file: string): readonly Guarantee[] {
  return [...readFileSync(file, "utf8").matchAll(named)].map(([, topic = "", sentence = ""]) => {
    if (!Object.hasOwn(topics, topic)) throw new Error(`${file}: there is no topic “${topic}” in ${import.meta.url}`);
    return { topic, sentence, file };
  });
}

export function guaranteesPage(): readonly string[] {
  const all = globSync("test/**/*.ts", { exclude: ["test/docs/**", "test/released/**"] })
    .toSorted()
    .flatMap(guaranteesOf);
  return [
    "# Guarantees",
    "",
    "Generated from the names of the tests. Each sentence has a test that fails when it is no longer true.",
    "[CONTRIBUTING.md](../../CONTRIBUTING.md) says which command runs which tests.",
    "",
    "A *request* is a change that waits for approval, and its *card* is its message in Slack.",
    "An *automation account* is an entry of `accounts` in the configuration: it runs commands that nobody types.",
    "A *caller* is a gateway or pipeline that uses the approval service.",
    "The [glossary](../reference/glossary.md) explains the other terms.",
    ...Object.entries(topics).flatMap(([topic, title]) => [
      ...["", `## ${title}`, "", "| guarantee | test |", "|---|---|"],
      ...all.filter((one) => one.topic === topic).map(rowOf),
    ]),
  ];
}

function rowOf({ sentence, file }: Guarantee): string {
  return `| ${sentence}. | [${basename(file)}](../../${file}) |`;
}
