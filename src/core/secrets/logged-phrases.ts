// Finds secrets in logs that words part from their name, as in `the password is X`, or that a protocol's keyword names.
import { isMixed, isWordWithNumber } from "./random-values.ts";
import { isHarmless, maskStart } from "./secret-names.ts";
import type { Span } from "./secret-spans.ts";

interface Phrase {
  readonly pattern: RegExp;
  readonly isSecret: (value: string) => boolean;
}

const word = String.raw`(?<value>[\w+/=~!#%^*@.-]{0,2000}[\w+/=~!#%^*@-])`;
const quote = String.raw`(?:\\{0,3}["'])?`;
const secretName = "(?:passw(?:or)?d|passphrase|token|secret|api[ _-]?key)";
const scheme = "(?:bearer|basic|token|apikey|negotiate|ntlm)";

const isPasswordLike = (value: string): boolean => isMixed(value) || isWordWithNumber(value);

const phrase = (before: string, flags: string, isSecret: Phrase["isSecret"]): Phrase => ({
  pattern: new RegExp(before + word, `dg${flags}`),
  isSecret,
});

/** Each begins with a fixed word, and every repetition is bounded, so the time is linear. */
const phrases: readonly Phrase[] = [
  phrase(
    `${secretName}(?: [\\w@.'"-]{1,60}){0,4}? (?:is|was|as|to|value):? (?![a-z]{1,9} )${quote}`,
    "i",
    isPasswordLike,
  ),
  phrase(`${secretName} (?:for|of)(?: [\\w@.'"-]{1,60}){1,3} ?[:=] ${quote}`, "i", isPasswordLike),
  // A sentence about the header goes on after the next word: `Authorization: Bearer token is missing`.
  phrase(String.raw`authorization${quote}(?:: ?|=>?)\[?${quote}${scheme} (?![a-z]{1,20} [a-z])`, "i", () => true),
  // FTP, POP3 and IRC. Test runners write `PASS` too, but after no arrow.
  phrase(`(?:<<|>>|->|<-|[Cc]ommand:) ?${quote}PASS `, "", () => true),
  phrase(String.raw`\bPASS `, "", (value) => isMixed(value) && !/^Test|\//.test(value)),
  // For most programs, `-p` takes a port or a path.
  phrase(String.raw`(?<![\w-])-p(?: |${quote}, ?)${quote}`, "", (value) => isMixed(value) && !/[/=]/.test(value)),
];

const hint = /pass|token|secret|key|authorization|-p\b/i;

/** The spans come in the text's order. */
export function phraseSpans(text: string): readonly Span[] {
  if (!hint.test(text)) return [];

  const spans: Span[] = [];
  for (const { pattern, isSecret } of phrases) {
    for (const { indices } of text.matchAll(pattern)) {
      const [start = 0, end = 0] = indices?.groups?.value ?? [];
      const value = text.slice(start, end);
      if (!isHarmless(value) && !maskStart.test(value) && isSecret(value)) spans.push({ start, end });
    }
  }
  return spans.sort((a, b) => a.start - b.start);
}
