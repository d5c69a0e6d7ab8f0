// Reduces an error's text to its first plain words, so that two occurrences of one error compare equal.

const maxWords = 12;

/** Drops the parts that vary: quotations, and words with digits, such as times, addresses and ids. */
export const normalizeErrorText = (text: string): string =>
  text
    .toLowerCase()
    .replaceAll(/"[^"]*"/g, " ")
    .split(/\s+/)
    .filter((word) => /\p{L}/u.test(word) && !/\d/.test(word))
    .slice(0, maxWords)
    .join(" ")
    .slice(0, 200);
