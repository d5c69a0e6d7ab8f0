// Generates YAML documents in every style, with scalars that parsers read differently.
import * as fc from "fast-check";

const words = [
  ..."y Y yes Yes YES yEs n N no No NO on On ON off Off OFF true True TRUE tRue false null Null NULL ~ . .. ... - -- + _".split(
    " ",
  ),
  ..."0 -0 +0 00 08 09 0400 0755 -0400 +0400 0o400 0O400 0o8 0x1F 0XfF -0x1 0b101 -0b1 0b2 1_000 1__0 _1 1_ 0_7 0x_f".split(
    " ",
  ),
  ..."1.0 1.10 1. .5 -.5 +.5 .5_0 1e3 1E-3 1e 1.e3 .e3 1e400 1.5.2 v1.2 12:30 12:30:45 190:20:30 1,000 10Gi 5m 1h30m".split(
    " ",
  ),
  ...".inf -.inf +.inf .Inf .nan .NaN nan inf Infinity 0x1p4 1e21 1000000.0 123456789.5 0.1 100000000000000000000".split(
    " ",
  ),
  ..."2026-11-21 2026-11-21T10:00:00Z 2026-1-2 9007199254740992 4294967296 2147483648 << = a a.b/c http://a.example:80/x".split(
    " ",
  ),
  ..."a#b @a %a `a` *a >a |a ?a -a :a a: a,b {a} [a] \"a\" 'a' é 中文 👍 \u00a0a".split(" "),
  ..."!!str 5,!!int 5,!!int 0400,!!float 5,!!float 1.5,!!bool yes,!!null ~,!!binary aGk=,!own 5,! 5,!!timestamp 2026-11-21".split(
    ",",
  ),
  ...["a b", "a  b", "a # b", "a\t# b", "a ", "yes # why", "", "a: b", "- a", "? a", "a\n  b", "0\n  400", '"a" b'],
];

const digits = fc.stringMatching(/^[-+.]?[0-9_.]{1,6}([eExXoOb:-][-+0-9]{1,4})?$/);
const word = fc.oneof({ weight: 4, arbitrary: fc.constantFrom(...words) }, digits);
const breaks = fc.constantFrom("\n", "\n ", "\n  ", "\n\n", "\n    ", " ", "");
const quoted = fc
  .tuple(
    fc.constantFrom('"', "'"),
    fc.array(fc.oneof(fc.constantFrom("a", "1", "#", ": ", "[", "''", "\\n", '\\"', "\\x41", "\\\n", "---a"), breaks), {
      maxLength: 5,
    }),
  )
  .map(([quote, parts]) => `${quote}${parts.join("")}${quote}`);
const blockText = fc
  .tuple(
    fc.constantFrom("|", ">", "|-", ">-", "|+", ">+", "|2", ">2-"),
    fc.array(fc.constantFrom("a", "  b", "", "# c", "a: b", "- x", "\ttab", "c  "), { minLength: 1, maxLength: 4 }),
  )
  .map(([header, lines]) => `${header}\n${indented(lines.join("\n"))}`);
const key = fc.oneof(
  { weight: 6, arbitrary: fc.constantFrom("a", "b", "c", "d", "e", "name", "f:spec", "a.b/c") },
  fc.constantFrom(
    ".",
    "y",
    "no",
    "on",
    "8080",
    "0400",
    "1.5",
    "1.10",
    "1e3",
    "1000000.0",
    "~",
    "null",
    '"a"',
    "'y'",
    "<<",
    "2026-11-21",
    'k:{"a":1}',
    "? a",
    "",
  ),
);

/** The text of a value: what stands after `key:`. */
const { value } = fc.letrec<{ readonly value: string; readonly flow: string }>((tie) => ({
  flow: fc.oneof(
    { maxDepth: 3, withCrossShrink: true },
    { weight: 3, arbitrary: word },
    quoted,
    fc
      .tuple(fc.array(fc.tuple(tie("flow"), breaks), { maxLength: 3 }), breaks)
      .map(([items, first]) => `[${first}${items.map(([item, after]) => item + after).join(", ")}]`),
    fc
      .tuple(fc.array(fc.tuple(key, tie("flow"), breaks), { maxLength: 3 }), breaks)
      .map(
        ([entries, first]) =>
          `{${first}${entries.map(([name, item, after]) => `${name}: ${item}${after}`).join(", ")}}`,
      ),
  ),
  value: fc.oneof(
    { maxDepth: 4, withCrossShrink: true },
    { weight: 4, arbitrary: word },
    quoted,
    blockText,
    tie("flow"),
    {
      weight: 3,
      arbitrary: fc
        .array(fc.tuple(key, tie("value")), { minLength: 1, maxLength: 4 })
        .map((entries) => `\n${indented(mapText(entries))}`),
    },
    fc
      .array(tie("value"), { minLength: 1, maxLength: 3 })
      .map((items) => `\n${items.map((item) => `- ${item.replace(/^\n +/, "")}`).join("\n")}`),
    fc
      .tuple(fc.constantFrom("&x ", "&y ", "*x", "*y", "# why", "!!map ", "!!seq "), tie("value"))
      .map(([mark, item]) => (/^[*#]/.test(mark) ? mark : mark + item)),
  ),
}));

function mapText(entries: readonly (readonly [string, string])[]): string {
  return entries.map(([name, item]) => `${name}: ${item}`).join("\n");
}

function indented(text: string): string {
  return text.replace(/^(?=.)/gm, "  ");
}

/** A whole object that has this name. */
export const specs: fc.Arbitrary<string> = fc
  .array(fc.tuple(key, value), { minLength: 1, maxLength: 4 })
  .map((entries) => indented(mapText(entries)));

export function thing(name: string, spec: string): string {
  return `apiVersion: test.example/v1\nkind: Thing\nmetadata:\n  name: ${name}\nspec:\n${spec}\n`;
}
