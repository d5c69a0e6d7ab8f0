// Adds a database: its entry, a new password for each login, and the SQL that creates the logins.

import { randomBytes } from "node:crypto";
import { resolve } from "node:path";
import { isLoopback, type LoginKind, parseDatabaseUrl } from "../../core/config/databases.ts";
import { type JsonObject, listAt, textAt } from "../../core/json/json.ts";
import { UsageError } from "../args.ts";
import { checkLine } from "./answers.ts";
import { askGrants, noteDdlRule } from "./database-grants.ts";
import { addDatabaseRules } from "./database-rules.ts";
import { type LoginScope, loginsSql, type NewLogin } from "./database-sql.ts";
import { addSecret, type Draft } from "./draft.ts";
import type { Choice, Questions } from "./questions.ts";
import { formatCliCommand } from "./steps.ts";

const loginChoices: readonly Choice<LoginKind>[] = [
  { value: "monitor", label: "Monitor", hint: "see what is slow or blocked, and cancel sessions" },
  { value: "read", label: "Read", hint: "approved reads" },
  { value: "write", label: "Write", hint: "approved writes" },
];

/** Returns a function that prints the SQL. Call it once the passwords are written. */
export async function addDatabase(questions: Questions, draft: Draft, env: NodeJS.ProcessEnv): Promise<() => void> {
  const { config, values } = draft;
  const entry = await askEntry(questions, draft);
  const kinds = await questions.several(
    { flag: "logins", message: "Which logins does the bot get?" },
    loginChoices,
    loginChoices.map(({ value }) => value),
  );
  if (kinds.length === 0) throw new UsageError("A database needs a login: monitor, read or write.");
  const logins = [...new Set(kinds)].map((kind) => createLogin(entry.name, kind));
  const database = parseDatabaseUrl(entry.url)?.database ?? "";
  const needsTables = kinds.some((kind) => kind !== "monitor");
  const scope = { database, ...(needsTables ? await askTables(questions) : { schemas: [], owner: "" }) };
  const grants = await askGrants(questions, kinds);
  for (const { variable, password } of logins) addSecret(draft, variable, password);
  const written = logins.map(({ kind, user, variable }) => [kind, { user, passwordEnv: variable }]);
  config.add(["databases"], { ...entry, ...grants, logins: Object.fromEntries(written) });
  const path = config.find(["databases"], entry.name) ?? [];
  config.unfold(path);
  config.unfold([...path, "logins"]);
  draft.addsDatabase = true;
  const check = values === null ? formatCliCommand("doctor --unapproved", config.file, env) : null;
  draft.manualSteps.push(
    `Run the SQL above in the database ${database}, as its admin. ${check === null ? "Then run doctor --unapproved in the bot's pod." : `Then check the logins:\n  ${check}`}`,
  );
  addDatabaseRules(draft, { ...entry, logins: kinds });
  noteDdlRule(draft, grants);
  return () =>
    questions.print(`\n${loginsSql(logins, { ...scope, owner: scope.owner || (grants.owner ?? "") }, grants)}`);
}

async function askEntry(questions: Questions, draft: Draft) {
  const { config } = draft;
  const name = await questions.text({
    flag: "name",
    message: "What do people call the database?",
    check: (answer) => {
      if (config.find(["databases"], answer) !== null) return "There is a database of this name already.";
      return /^[a-z][a-z0-9-]{0,39}$/.test(answer) ? null : "Write up to 40 lower-case letters, digits and dashes.";
    },
  });
  const url = await questions.text({
    flag: "url",
    message: "Its address, as postgres://HOST:PORT/DATABASE",
    check: (answer) =>
      parseDatabaseUrl(answer) === null ? "Write postgres://HOST:PORT/DATABASE, without a user or parameters." : null,
  });
  const environments = [...new Set(listAt(config.json, "clusters").map((cluster) => textAt(cluster, "environment")))];
  const environment = await questions.select(
    { flag: "environment", message: "Which environment's rules and freezes hold for it?" },
    environments.map((value) => ({ value, label: value })),
    environments.length === 1 ? environments[0] : undefined,
  );
  const workloads = splitList(
    await askOptional(questions, "workloads", "Which workloads use it? CLUSTER:NAMESPACE/NAME, with commas; or none"),
  );
  return {
    name,
    url,
    environment,
    ...(workloads.length > 0 && { workloads }),
    ...(await askTls(questions, draft, url)),
  };
}

async function askTls(questions: Questions, { values, manualSteps }: Draft, url: string): Promise<JsonObject> {
  if (isLoopback(parseDatabaseUrl(url)?.host ?? "")) {
    const choices = [
      { value: "on", label: "Yes" },
      { value: "off", label: "No", hint: "a sidecar encrypts" },
    ];
    if ((await questions.select({ flag: "tls", message: "Does it have TLS?" }, choices, "on")) === "off")
      return { tls: false };
  }
  const caFile = await askOptional(
    questions,
    "ca-file",
    "The file of its CA, where the bot runs; none for a public CA",
  );
  if (caFile === "") return {};
  if (values !== null) manualSteps.push(`Mount the database's CA in the bot's pod, as ${caFile}.`);
  return { caFile: values === null ? resolve(caFile) : caFile };
}

async function askTables(questions: Questions): Promise<Omit<LoginScope, "database">> {
  const schemas = await questions.text({
    flag: "schemas",
    message: "In which schemas are its tables? With commas",
    initial: "public",
    check: (answer) => checkLine(splitList(answer).join()),
  });
  const message = "Which role creates its tables? The logins then get later tables too; or none";
  return { schemas: splitList(schemas), owner: await askOptional(questions, "owner", message) };
}

async function askOptional(questions: Questions, flag: string, message: string): Promise<string> {
  const answer = await questions.text({ flag, message, initial: "none", check: checkLine });
  return answer === "none" ? "" : answer;
}

const splitList = (text: string): readonly string[] => text.split(",").flatMap((item) => item.trim() || []);

/** Roles belong to the whole server, so their names hold the database's. */
function createLogin(name: string, kind: LoginKind): NewLogin & { readonly variable: string } {
  const words = `${name.replaceAll("-", "_")}_${kind}`;
  return {
    kind,
    user: `countersign_${words}`,
    variable: `DB_${words.toUpperCase()}_PASSWORD`,
    password: randomBytes(32).toString("base64url"),
    salt: randomBytes(16),
  };
}
