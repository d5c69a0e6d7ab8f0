// Hides brackets under a secret's name whole, in logs: `credentials: {…}`, `X-Api-Key:[…]`.
import { bracketsEnd, holdsOnlyHarmless } from "./brackets.ts";
import { type NamedValue, namedValues } from "./named-values.ts";
import { maskStart, toSnakeCase } from "./secret-names.ts";

export function maskBrackets(text: string, mask: (secret: string) => string): string {
  let masked = "";
  let copied = 0;
  // Brackets inside others are judged with them. So no part is read twice, however many are left open.
  let judged = 0;

  for (const named of namedValues(text)) {
    const { name, start } = named;
    if (named.index < judged || !ownsBrackets(text, named)) continue;

    const end = bracketsEnd(text, start);
    if (end === null) continue;
    judged = end;

    const brackets = text.slice(start, end);
    if (holdsOnlyHarmless(name, brackets)) continue;

    // A line of JSON stays JSON.
    const quote = named.signs.trim() === ":" && named.closing.endsWith('"') ? named.closing : "";
    masked += text.slice(copied, start) + quote + mask(brackets) + quote;
    copied = end;
  }
  return masked + text.slice(copied);
}

function ownsBrackets(text: string, named: NamedValue): boolean {
  const { name, certainty, closing, signs, start } = named;
  const ahead = text.slice(start, start + 100);
  const isLogin = /(?:^|_)auths?_$/.test(toSnakeCase(name));
  if (named.isInStatement || maskStart.test(ahead) || (certainty === "possible" && !isLogin)) return false;

  // In a sentence, `shop/secret/db-password: …` names an object.
  if (named.isAssigned) return text[named.index - 1] !== "/";
  if (closing !== "" && signs.trim() === ",") return certainty === "certain" && ahead.startsWith("[");
  if (closing !== "" || signs.trim() !== "" || certainty === "possible") return false;

  return opensOwnBrackets(named, ahead);
}

/** For a bracket that follows the name without a sign. */
function opensOwnBrackets({ name, certainty, signs }: NamedValue, ahead: string): boolean {
  const isType = /^[A-Z][a-z]\w*$/.test(name);
  switch (ahead[0]) {
    case "{":
      return true;
    case "[":
      // Otherwise it is an index, or the options in a command's usage.
      return certainty === "certain" || ((isType || signs !== "") && /^\[\w+=/.test(ahead));
    case "(":
      // Otherwise it is a remark, or a call in a stack trace.
      return signs === "" && (isType || /^password$/i.test(name) || (certainty === "certain" && /^\(["']/.test(ahead)));
    default:
      return false;
  }
}
