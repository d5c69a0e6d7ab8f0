// Extracts the reason from the end of a command about a request or a grant. The word `because` is optional.

/** Returns the reason without a leading `because`, or null if it is empty. */
export function reasonIn(text: string | undefined): string | null {
  const said = (text ?? "").trim();
  const reason = /^because(\s|$)/i.test(said) ? reasonAfter(said.slice("because".length)) : said;
  return reason === "" ? null : reason;
}

/** Returns the text that follows `because`, without the `of` of "because of". */
export function reasonAfter(words: string): string {
  return words.trim().replace(/^of(\s+|$)/i, "");
}
