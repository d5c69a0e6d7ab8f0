// Tests named commands without a bot: what loads, how values fill their words, and the examples of their page.

import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { parse as parseYaml } from "yaml";
import { loadContext } from "../../src/app/load-context.ts";
import { chooseEntry, fillEntry } from "../../src/commands/exec/named.ts";
import { verbs } from "../../src/commands/index.ts";
import { isConfigErrors, loadConfig } from "../../src/config/load.ts";
import { renderConfigErrors } from "../../src/config/problem.ts";
import { wordProblems } from "../../src/config/sections/named/word-checks.ts";
import { isForWorkload } from "../../src/core/named/command.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { readArgs } from "../../src/core/verbs/read-args.ts";
import { formatShellWords } from "../../src/core/verbs/shell-words.ts";
import { parse } from "../../src/language/parse/parse.ts";
import { readSection } from "../docs/headings.ts";

const page = readSection("docs/use/exec.md#named-commands");
const example = /```yaml\n(.*?)```/s.exec(page)?.[1] ?? "";
const rest = 'channels: { approvals: "#a", audit: "#b" }\naudit: { checkpoints: /mnt/checkpoints }\n';
const tryLoad = (text: string) => loadConfig(text + rest, "c.yaml", loadContext);

function load(text: string) {
  const config = tryLoad(text);
  return isConfigErrors(config) ? assert.fail(renderConfigErrors(config)) : config.podCommands;
}

const errorsOf = (text: string): string => {
  const config = tryLoad(text);
  return isConfigErrors(config) ? renderConfigErrors(config) : "";
};

const withEntry = (keys: string) =>
  example.replace(
    "\npodCommands:\n",
    `$&  - { name: try, description: A try, workloads: "*:*/*", ${keys.replaceAll("$", "$$$$")} }\n`,
  );
const workload = (name: string, kind = "StatefulSet", group = "apps") => ({
  cluster: "production",
  namespace: "shop",
  name,
  uid: "1",
  kind: {
    group,
    version: "v1",
    kind,
    singular: kind.toLowerCase(),
    resource: `${kind.toLowerCase()}s`,
    namespaced: true,
  },
});

function fill(entry, values: Readonly<Record<string, string>>) {
  const pairs = Object.entries(values).map(([key, value]) => ({ key, value }));
  const filled = fillEntry(entry, { target: workload("cart"), name: entry.name, values: pairs });
  return isRefusal(filled) ? filled.message : filled.command;
}

function run(line: string): string {
  const parsed = parse(line, verbs);
  if (isRefusal(parsed)) return `${parsed.message} ${parsed.hint}`;
  const args = readArgs(parsed.action.params, parsed.typed, { target: workload(parsed.typed.target) });
  const entry = isRefusal(args) ? args : chooseEntry(documented, args);
  const filled = isRefusal(entry) ? entry : fillEntry(entry, args);
  return isRefusal(filled) ? `${filled.message} ${filled.hint}` : formatShellWords(filled.command);
}

const documented = load(example);
const problemsOf = (words: readonly string[]) => wordProblems(words, [{ name: "key", type: "string" }]);

test("the page's commands run what it says, and its refused words are refused", () => {
  const typed = [...page.matchAll(/^\| `\/ops (.+?)` \| `(.+)` \|$/gm)];
  const spellings = [...page.matchAll(/ \| `(\[.+?\])` \| `(\[.+\])` \|$/gm)];
  assert.deepEqual([typed.length, spellings.length], [2, 4]);
  for (const [, line, command] of typed) assert.equal(run(line), command.replace("\\|", "|"));
  for (const [, refused, safe] of spellings)
    assert.deepEqual([problemsOf(parseYaml(refused)).length, problemsOf(parseYaml(safe))], [1, []], refused);
});

test("a wrong name, workload, value or flag is refused with what would be right", () => {
  for (const [line, answer] of [
    ["exec cart", /COMMAND is missing.*flush-cache key=KEY` Removes.*count-lines lines=\d+ text=TEXT/s],
    ["exec cart ls", /no named command “ls”.*flush-cache.*goes after --/s],
    ["exec checkout flush-cache key=a", /not for .*checkout.*It is for production:shop\/cart/],
    ["exec cart flush-cache", /needs a value for key/],
    ["exec cart flush-cache key=a kye=b", /no parameter “kye”.*It takes key/],
    ["exec cart flush-cache key=a key=b", /given twice/],
    ["exec cart flush-cache key=../a", /takes only letters/],
    ["exec cart flush-cache key=", /can't be empty/],
    ["exec cart count-lines text='a;b'", /as a whole/],
    ["exec cart flush-cache key=a --container other", /Leave out --container/],
    ["exec cart flush-cache key=a --timeout 20m", /Leave out --timeout/],
    ["exec cart flush-cache key=a --job", /Leave out --job/],
    ["exec cart flush-cache key=a --image busybox", /Leave out --image/],
    ["exec cart flush-cache -- ls", /can't go with a command/],
    ["exec cart cat /etc/hosts", /cart -- cat \/etc\/hosts/],
    ["exec cart flush-cache user-42", /values as KEY=VALUE.*`\/ops exec cart flush-cache`[^`]*$/],
    ["exec cart ls -l", /cart -- ls -l/],
    ["exec cart Flush-Cache key=a because b=c is stale", /^cartctl flush a$/],
  ] as const)
    assert.match(run(line), answer, line);
});

test("an entry is for workloads only, not for a pod or another kind with the same name", () => {
  const [flush, count] = documented;
  assert.ok(isForWorkload(flush, workload("cart", "Deployment")));
  for (const other of [workload("cart", "Pod", ""), workload("cart", "Job", "batch"), workload("cart2")])
    assert.equal(isForWorkload(flush, other), false);
  assert.equal(isForWorkload(flush, { ...workload("cart"), cluster: "staging" }), false);
  assert.equal(isForWorkload(count, workload("cart", "Deployment")), false);
});

test("a placeholder is refused in a program or in code, and accepted as data", () => {
  const refused = `{key} a; /bin/{key}; env {key}; env A=b {key}; env -u A {key}; env -S A={key} app; nice -n 5 {key}
    timeout -s KILL 5s {key}; env A=b nice timeout 5 {key}; gosu app {key}; bundle exec {key}; sh {key}; sh -c {key}
    /bin/bash -euo pipefail -c {key}; bash -c -- {key}; env A=b timeout 5 sh -ec x{key}; unknown sh -c {key}
    busybox sh -c {key}; python3.12 -W ignore -c {key}; python -m {key}; perl -e a -e {key}; node --eval={key}
    node -p {key}; ruby -r json -e {key}; php -r {key}; awk {key}; psql db -c {key}; mysql --execute={key}
    su app -c {key}; bundle exec rails runner {key}; ssh host ls {key}; sh -c a sh python -c {key}; app -{key}; app -v{key}`;
  const accepted = `app {key}; app --name={key}; env A={key} app; env -i -- app {key}; timeout 5 app {key}; nice -n 5 app {key}
    sh -c a sh {key}; sh -c a {key}; env sh -c a sh {key}; sh run.sh -c {key}; python -u manage.py flush {key}
    perl -e a {key}; node -e a -- {key}; awk -v a={key} b; kubectl get node {key}; bundle exec rake a[{key}]; gosu app app {key}`;
  const loads = (line: string) => problemsOf(line.split(" ")).length === 0;
  assert.deepEqual(refused.split(/; |\n +/).filter(loads), []);
  assert.deepEqual(
    accepted.split(/; |\n +/).filter((line) => !loads(line)),
    [],
  );
});

test("all mistakes of an entry are reported at once, each with its place", () => {
  const errors = errorsOf(
    withEntry(`command: [app, "{kye}", "--token=abc123", "{mode}"], timeout: 1h,
      parameters: { key: { type: string }, mode: { type: string, enum: [a, "--all"] } }`).replace(
      "production:shop/cart",
      "prod:shop/cart",
    ),
  );
  for (const expected of [
    /command\[1\].*no parameter “kye”; did you mean “key”/,
    /command\[2\].*looks like a credential/,
    /parameters\.key.*No word of the command has \{key\}/,
    /enum\[1\].*can't start with -/,
    /timeout.*at most 30m/,
    /workloads.*no cluster “prod”/,
  ])
    assert.match(errors, expected);
  assert.match(errorsOf(withEntry("command: [a], job: true, image: busybox")), /workload's image.*does not list this/s);
  assert.equal(load(withEntry("command: [a], job: true"))[0].timeoutMs, 3_600_000);
  const inYaml = errorsOf(withEntry("command: [sleep, 5, true, {key}]"));
  for (const index of [1, 2, 3]) assert.ok(inYaml.includes(`command[${index}]`), inYaml);
  const runbook = "{ name: a, title: A, version: 1, account: a, steps: [{ name: a, command: exec cart flush-cach }] }";
  assert.match(
    errorsOf(`${example}accounts: [{ name: a, title: A, user: a }]\nrunbooks: [${runbook}]\n`),
    /did you mean “flush-cache”/,
  );
});

test("a number starts a word with - only if its minimum is negative, and braces can be written", () => {
  const [entry] = load(
    withEntry(`command: [app, "{a}", "{b}", "--by={c}", '{{a}} $\{a} {"a":{"b":{a}}}'],
      parameters: { a: { type: integer }, b: { type: integer, minimum: -5 }, c: { type: number } }`),
  );
  assert.deepEqual(fill(entry, { a: "+01", b: "-2", c: "-3" }), [
    "app",
    "1",
    "-2",
    "--by=-3",
    // biome-ignore lint/suspicious/noTemplateCurlyInString: a shell's variable
    '{a} ${a} {"a":{"b":1}}',
  ]);
  assert.match(fill(entry, { a: "-1", b: "1", c: "1" }), /can't start with -/);
});

test("Guarantee (policy): A value of a named command never adds an argument, becomes a flag or is expanded again", async () => {
  const [entry] = load(
    withEntry(`command: [app, "{a}", "--b={b}", "{b}{a}-x"],
      parameters: { a: { type: string, pattern: ".*" }, b: { type: string, pattern: ".*" } }`),
  );
  const pieces = ["-", "+", "@", " ", "\n", "'", "{a}", "{b}", "$&", "$(x)", ";", "=", "\\", "\u202e", "a", "ü", "1"];
  const value = fc.array(fc.constantFrom(...pieces), { maxLength: 3 }).map((parts) => parts.join(""));
  let filled = 0;
  await fc.assert(
    fc.property(value, value, (a, b) => {
      const words = fill(entry, { a, b });
      if (typeof words === "string") return;
      filled += 1;
      assert.deepEqual(words, ["app", a, `--b=${b}`, `${b}${a}-x`]);
      for (const text of [a, b]) assert.match(text, /^(?!\s*[-+])[^@\n\u202e][^\n\u202e]*$/);
    }),
    { seed: 7, numRuns: 300 },
  );
  assert.ok(filled > 30, `${filled}`);
});
