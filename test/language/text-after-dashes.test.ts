// Tests how the text after `--` is read: as Slack and phones deliver it, and as real shells split it.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import * as fc from "fast-check";
import { isOffer, isRefusal } from "../../src/core/refusal.ts";
import { escapedText } from "../../src/core/verbs/command-text.ts";
import { formatShellWords, scanShellLine } from "../../src/core/verbs/shell-words.ts";
import { checkCommandWords, spellShellWords } from "../../src/core/verbs/verbatim.ts";
import { commandText } from "../../src/dispatch/resolve/command-text.ts";
import { hasVerbatimFence } from "../../src/integrations/slack/receive/decode-message.ts";
import { parse } from "../../src/language/parse/parse.ts";
import { cachingParser } from "../../src/language/parse/parse-cache.ts";
import { parseStepCommand } from "../../src/language/parse/step-command.ts";
import { withExactWords } from "../../src/language/parse/verbatim/split.ts";
import { parsedOf, refusalOf, verbs, wordsOf } from "../dispatch/text-verb.ts";
import { processCpuMs } from "../support/cpu-time.ts";
import { runs } from "../support/property-runs.ts";

/** Compares all rows at once, so that one run shows every difference. */
function assertTable<T>(table: Readonly<Record<string, T>>, read: (line: string) => unknown): void {
  const tryRead = (line: string) => {
    try {
      return read(line);
    } catch (error) {
      return String(error);
    }
  };
  assert.deepEqual(Object.fromEntries(Object.keys(table).map((line) => [line, tryRead(line)])), table);
}

test("the text keeps its spaces, line breaks and empty arguments, and loses only Slack's markup", () =>
  assertTable(
    {
      "exec cart -- printf '%s\n  %s' '' \"a  b\" c\\ d": ["printf", "%s\n  %s", "", "a  b", "c d"],
      "exec cart -- sh -c 'a &amp;&amp; b &gt; c &amp;amp;'": ["sh", "-c", "a && b > c &amp;"],
      "exec cart -- dig <http://db.shop|db.shop> <mailto:a@b.io|a@b.io> <tel:5551234|555-1234>": [
        "dig",
        "db.shop",
        "a@b.io",
        "555-1234",
      ],
      "exec cart -- curl <http://cart/items?page=2>": ["curl", "http://cart/items?page=2"],
      "exec cart -- git log -n 1 --cluster x -- file": ["git", "log", "-n", "1", "--cluster", "x", "--", "file"],
      "exec cart -- echo $'a\\tb\\u00e4' 'because' \"--dry-run\" ü😀": ["echo", "a\tbä", "because", "--dry-run", "ü😀"],
      "exec cart --\nls \\\r\n  -l\n": ["ls", "-l"],
      "exec cart -- `echo :smile:`": ["echo", ":smile:"],
      "exec cart -- ```\nsh -c 'echo `id`\necho b'\n```": ["sh", "-c", "echo `id`\necho b"],
      "`exec cart -- ls -l`": ["ls", "-l"],
      "```\n$ kubectl exec cart -- ls -l\n```": ["ls", "-l"],
      "exec `cart` `-- ls -l`": ["ls", "-l"],
      ...Object.fromEntries(
        ["cart — ", "cart – ", "cart —", "cart—", "cart— ", "cart —job —c app — ", "cart because it's 'slow — "].map(
          (start) => [`EXEC ${start}ls -l`, ["ls", "-l"]],
        ),
      ),
    },
    wordsOf,
  ));

const spelled = (line: string): string => {
  const parsed = parsedOf(line);
  return commandText(parsed.action, parsed.typed, { ...parsed, place: parsed });
};

test("the bot's flags and the reason stand before the dashes, also in a line from kubectl", () =>
  assertTable(
    {
      "exec cart —dry-run because it hangs -- ls": "exec cart --dry-run because it hangs -- ls",
      "exec cart --reason 'a -- b' -- ls": "exec cart because a - b -- ls",
      "kubectl exec -it -n shop -c app deploy/cart -- ls": "exec deploy/cart --container app -n shop -- ls",
      "$ kubectl  -n shop exec --stdin --tty deploy/cart \\\n  -- env": "exec deploy/cart -n shop -- env",
      "exec cart flush because it is stale — again": "exec cart flush because it is stale - again",
      "exec cart —dry-run": "exec cart --dry-run",
      "restart cart because a — b -- c": "restart cart because a — b -- c",
      "query shop -- select 'a  b' -- note": "query shop -- select 'a  b' -- note",
      "query shop -- select 1\nfrom t": "query shop -- $'select 1\\nfrom t'",
    },
    spelled,
  ));

test("Guarantee (input): a text after -- with several meanings is not requested, and each button has one meaning", () =>
  assertTable(
    {
      "exec cart -- echo “a b”": ["exec cart -- echo 'a b'", "exec cart -- echo $'\\u201ca' $'b\\u201d'"],
      "exec cart — ls —all": ["exec cart -- ls --all", "exec cart -- ls $'\\u2014all'"],
      "exec cart -- ls –l": ["exec cart -- ls --l", "exec cart -- ls -l", "exec cart -- ls $'\\u2013l'"],
      "exec cart -- sh -c ‘app --token=“$TOKEN”’": [`exec cart -- sh -c 'app --token="$TOKEN"'`],
      "exec cart --\u00a0du\u2009-s\u202f/var": ["exec cart -- du -s /var"],
      "query shop -- select\u00a01": ["query shop -- select 1"],
      "exec cart -- drop _old_items_": ["exec cart -- drop old_items", "exec cart -- drop '_old_items_'"],
      "exec cart -- _du -s_": ["exec cart -- du -s", "exec cart -- '_du' '-s_'"],
      "query shop -- select *id* from `t`": [
        "query shop -- select id from t",
        "query shop -- $'select *id* from \\x60t\\x60'",
      ],
      "exec cart -- echo :tada:": ["exec cart -- echo $'\\x3atada\\x3a'"],
      "exec cart -- ls because slow": ["exec cart because slow -- ls", "exec cart -- ls 'because' slow"],
      "exec cart -- ls because it's slow": ["exec cart because it's slow -- ls"],
      "`exec cart -- ls` because slow": [
        "exec cart because slow -- ls",
        "exec cart -- ls 'because' slow",
        "exec cart -- sh -c $'\\x60ls\\x60 because slow'",
        "exec cart -- $'\\x60ls\\x60' 'because' slow",
      ],
      "exec cart -- migrate --dry-run -v": ["exec cart --dry-run -- migrate -v", "exec cart -- migrate '--dry-run' -v"],
      "exec cart -n shop --dry-run -- ls | wc": [
        "exec cart -n shop --dry-run -- sh -c 'ls | wc'",
        "exec cart -n shop --dry-run -- ls '|' wc",
      ],
      "exec cart -- a\nb": ["exec cart -- sh -c $'a\\nb'", "exec cart -- a b"],
      "exec cart because slow — really — ls": [
        "exec cart because slow - really -- ls",
        "exec cart because slow -- really -- ls",
        "exec cart because slow -- really $'\\u2014' ls",
      ],
      "query shop -- select 1 because x": ["query shop because x -- select 1", "query shop -- $'select 1 because x'"],
    },
    (line) => {
      const refusal = refusalOf(line);
      const { choices = [] } = refusal;
      assert.ok(isOffer(refusal));
      return choices.map(({ command }) => spelled(command));
    },
  ));

test("the first button for Slack's formats has the plain text, and what only looks like one is taken as it is", () => {
  for (const text of [
    "du `/var`",
    "du */var*",
    "du ~/var~",
    "*_du_* /var",
    "`du` `/var`",
    'du "`/var`"',
    "du ```/var```",
  ])
    assert.equal(refusalOf(`exec cart -- ${text}`).choices?.[0]?.command, "exec cart -- du /var", text);
  for (const line of [
    "exec cart -- ls __pycache__ _build a_b_c '*a*'",
    "query shop -- select *, count(*), t.*, a * b * c, a*b*c from t where a ~ b and c like '_a_'",
  ])
    assert.equal(spelled(line), line);
});

test("what only a shell acts on is never passed on in silence", () => {
  const lines = [
    "a;b",
    "a && b",
    "a > b",
    "a <b",
    "a &",
    "a $B",
    'a "$B"',
    "a $(b)",
    "a `b c",
    "a *.log",
    "a b?",
    "a [bc]",
  ];
  for (const text of [...lines, "a ~/b", "a # b", "a # it's", "A=b c", "a {b,c}", "(a)", 'a $"b"'])
    assert.match(refusalOf(`exec cart -- ${escapedText(text)}`).choices?.[0]?.command ?? "", /-- (?:ba)?sh -c /, text);
});

test("a text that can't be known or read is refused with its cause", () => {
  for (const [text, cause] of [
    ["echo 'a", /quote ' at position 6/],
    ["echo a\\", /ends with a backslash/],
    ["echo $'\\e'", /escape/],
    ["echo $'\\ud83d\\ude00'", /escape/],
    ["''", /names no program/],
    ["echo <@U0ANA0001|ana>", /a mention/],
    ["curl <http://a.io|b.io>", /link whose text/],
    ["echo a\u202eb", /direction of text \(U\+202E\) at position 7/],
    ["sh -c 'a\nb\u200b'", /zero-width character \(U\+200B\) at line 2, position 2/],
    ["ls\u00a0-l", /no-break space/],
    ["echo a\ufe01", /invisible character \(U\+FE01\)/],
    ["echo $'\\x00'", /NUL/],
    [`echo ${"a".repeat(1_996)}`, /2001 characters.*at most 2000/],
  ] as const)
    assert.match(refusalOf(`exec cart -- ${text}`).message, cause);
  assert.equal(parsedOf(`exec cart -- echo ${"a".repeat(1_995)}`).typed.command?.length, 2_000);
});

test("Guarantee (secrets): a command of which redaction would hide a part is refused, and not kept", () => {
  const cached = cachingParser(verbs);
  for (const text of [
    "app --token=x;reboot",
    "app --to''ken=reboot",
    "app $'--\\x74oken=reboot'",
    "mysql -preboot",
    "app —token=reboot",
  ]) {
    const line = `exec cart --unknown -- ${text}`;
    const refusal = refusalOf(line);
    assert.equal(refusal.code, "contains-credential", text);
    assert.doesNotMatch(JSON.stringify(refusal), /reboot/);
    assert.notEqual(cached(line), cached(line));
  }
  assert.equal(checkCommandWords(["app", "--password", "pear"])?.code, "contains-credential");
  for (const text of [`sh -c 'psql "$DATABASE_URL"'`, `sh -c 'app --token="$TOKEN"'`, "ps -p1"])
    assert.equal(spelled(`exec mysql -- ${text}`), `exec mysql -- ${text}`);
});

test("a command that is too long for a button gets none, and is not cut", () => {
  const { choices, hint } = refusalOf(`exec cart -- echo ${"a".repeat(1_980)} | wc`);
  assert.deepEqual(choices, []);
  assert.match(hint, /a form opens/);
});

test("a terminal is refused, and a command without dashes is explained without a button", () => {
  for (const line of [
    "kubectl exec -it cart -- /bin/bash",
    "exec -ti cart -- psql",
    "exec cart sh",
    "kubectl exec -it cart",
    "kubectl exec -it cart bash",
  ]) {
    assert.match(refusalOf(line).message, /no terminal/, line);
    assert.match(refusalOf(line).hint, /`\/ops exec cart -- COMMAND`.*`\/ops grant`/);
  }
  for (const line of ["exec cart ls -l", "exec deploy cart -c app cat /etc/hosts"]) {
    assert.match(refusalOf(line).hint, /cart( --container app)? -- (ls -l|cat \/etc\/hosts)`/);
    assert.equal(refusalOf(line).choices, undefined);
  }
  assert.equal(parsedOf("exec cart flush-cache").typed.name, "flush-cache");
});

test("a step of a runbook or a schedule takes no text after the dashes", () => {
  for (const text of ["exec cart -- ls", "exec cart -- ls {{path}} | wc --cluster a"])
    assert.match(JSON.stringify(parseStepCommand(text, verbs)), /can't run in a runbook/);
});

test("a code block is a script only after a whole command", () =>
  assertTable(
    {
      "exec cart -- ```a\nb```": true,
      "```kubectl exec cart -- sh -c 'a\nb'```": true,
      "exec cart -- sh\n```a\nb```": false,
      "apply ```a\nb```": false,
    },
    hasVerbatimFence,
  ));

test("the longest message is read at once", async () => {
  for (const part of ["{,", "[", "“ ", "—job ", "a=~", "_a ", "'a' "])
    for (const line of [
      `exec cart ${part.repeat(39_000 / part.length)}`,
      `exec cart -- a ${part.repeat(20_000 / part.length)}`,
    ])
      assert.ok((await processCpuMs(async () => parse(line, verbs))) < 1_000, line.slice(0, 30));
});

const textOf = (pieces: readonly string[], maxLength: number) =>
  fc.array(fc.constantFrom(...pieces), { maxLength }).map((all) => all.join(""));
const special = [
  ..."ab ä😀\n\t'\"\\$`|;&<>*?[]{},~#=!-—“…",
  "&amp;",
  "<http://x|y>",
  " :tada: ",
  "_",
  "_a_",
  "because",
  "--dry-run",
];
const commands = (await fc.sample(fc.array(textOf(special, 6), { maxLength: 4 }), { numRuns: runs(1_000) })).map(
  (words) => ["app", ...words],
);

/** One process splits all lines. Each runs only `printf`. */
function splitBy(shell: string, lines: readonly string[]): readonly (readonly string[])[] {
  const input = lines.map((line) => `printf '%s\\0' ${line}\nprintf '\\1'\n`).join("");
  const output = execFileSync(shell, [], {
    input,
    encoding: "utf8",
    env: { PATH: process.env.PATH, LC_ALL: "C.UTF-8" },
  });
  return output.split("\x01", lines.length).map((words) => words.split("\0").slice(0, -1));
}

test("words are spelled so that real shells, Slack's escapes and the parser give them back", () => {
  assert.deepEqual(splitBy("sh", commands.map(formatShellWords)), commands);
  assert.deepEqual(splitBy("bash", commands.map(spellShellWords)), commands);
  for (const words of commands) {
    assert.deepEqual(wordsOf(withExactWords("exec cart", words, verbs)), words);
    assert.deepEqual(wordsOf(`exec cart -- ${spellShellWords(words)}`), words);
  }
});

test("a line without a shell's syntax is split as real shells split it", async () => {
  const quoting = [..."aä  \t''\"\"\\\\$#~=,{}!", "\\\n", "''", "$'a\\n\\x41\\''", '"\\$\\a\\"\n"'];
  const lines = (await fc.sample(textOf(quoting, 8), { numRuns: runs(10_000) })).flatMap((text) => {
    const line = scanShellLine(`app ${text}`);
    return isRefusal(line) || line.shellSyntax !== null ? [] : [{ text: `app ${text}`, words: line.words }];
  });
  assert.ok(lines.length > runs(2_000));
  for (const [shell, taken] of [
    ["bash", lines],
    ["sh", lines.filter(({ text }) => !text.includes("$'"))],
  ] as const) {
    const split = splitBy(
      shell,
      taken.map(({ text }) => text),
    );
    for (const [at, { text, words }] of taken.entries())
      assert.deepEqual(words, split[at], `${shell}: ${JSON.stringify(text)}`);
  }
});

test("a console is refused as a terminal is, and the same program with work to do is not", () => {
  for (const command of ["bundle exec rails c", "python manage.py shell", "psql -U app orders", "redis-cli -n 2"])
    assert.match(refusalOf(`kubectl exec -it cart -- ${command}`).message, /no terminal/, command);
  for (const command of ["rails db:migrate", "python manage.py check", "psql -Atc 'select 1'", "redis-cli -n 2 ping"])
    assert.equal(parsedOf(`kubectl exec -it cart -- ${command}`).typed.command, command);
});

test("a file beside kubectl exec is the person's, and a whole command in quotes is asked about", () =>
  assertTable(
    {
      "kubectl exec db -- pg_dump a &gt; a.sql": ["exec db -- pg_dump a", "help grant"],
      "kubectl exec -i db -- psql a &lt; a.sql": ["exec db --script -- psql a", "help grant"],
      "kubectl exec -i db -- psql &lt; a.sql orders": ["help grant"],
      'exec cart -- "ls /usr"': ["exec cart -- ls /usr"],
      'exec cart -- "ls | wc"': ["exec cart -- sh -c 'ls | wc'"],
    },
    (line) => refusalOf(line).choices?.map(({ command }) => command),
  ));
