// A reason as the last words of a command about a request or a grant, with or without the word because.

/** With or without the word because, as for changes. */
export function reasonIn(text: string | undefined): string | null {
  const said = (text ?? "").trim();
  const reason = /^because(\s|$)/i.test(said) ? reasonAfter(said.slice("because".length)) : said;
  return reason === "" ? null : reason;
}

/** What follows the word because: the `of` belongs to that word, and not to the reason. */
export function reasonAfter(words: string): string {
  return words.trim().replace(/^of(\s+|$)/i, "");
}
