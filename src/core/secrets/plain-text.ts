// Says by its form alone whether a value is made of words, in any script. A passphrase is, too.

const maxLength = 10_000;

/** Scripts without capitals often have no spaces either, so their letters end a word of another script: `APIキー`. */
const words = /\p{Lo}[\p{Lo}\p{Lm}\p{M}]*|[\p{Lu}\p{Ll}\p{Lt}\p{M}\p{N}]+/gu;

/** `token`, `Schlüssel`, `OAuth`, `API`. */
const simpleWord = /^(?:\p{Lu}{0,3}[\p{Ll}\p{M}]{1,40}|\p{Lu}{1,14})$/u;
/** `GitHub`, `userName`. */
const camelCase = /^\p{Lu}?\p{Ll}{1,12}(?:\p{Lu}\p{Ll}{2,12}){1,2}$/u;
/** `8`, `2FA`, `24h`, `h1`, `OAuth2`. */
const wordWithNumber = /^(?:\p{N}{1,3}|\d{1,3}[a-z]{1,3}|[a-z]\d|oauth2|sha\d{1,3}|base64|utf8)$/iu;
const unpronounceable = /^[a-z]*[b-df-hj-np-tv-xz]{6}[a-z]*$/i;

/** Up to three words with hyphens. A digit or another sign makes one word a password: `hunter2`, `P@ssword`, `Winter!`. */
const compound = /^[¿(]?[\p{L}\p{M}]+(?:[-'’][\p{L}\p{M}]+){0,2}(?:[.:?…)]|\.\.\.)?$/u;

export const listWords = (text: string): readonly string[] => text.match(words) ?? [];

export const isOneWord = (text: string): boolean => !/[\s\p{Lo}]/u.test(text);

/** Georgian has only small letters in running text. */
export const startsInLowerCase = (text: string): boolean => /^(?!\p{Script=Georgian})\p{Ll}/u.test(text);

export function isPlainText(text: string): boolean {
  if (text.length > maxLength || !/\p{L}/u.test(text)) return false;

  const all = listWords(text);
  if (isOneWord(text)) return compound.test(text) && all.every(isSimpleWord);

  // `Summer 2024` is a password, and a year in a sentence is not.
  const isSentence = all.length > 3;
  return all.every((word) => isWordOfText(word) || (isSentence && /^(?:19|20)\d\d$/.test(word)));
}

const isSimpleWord = (word: string): boolean => simpleWord.test(word) && !unpronounceable.test(word);

const isWordOfText = (word: string): boolean =>
  /^\p{Lo}/u.test(word) || isSimpleWord(word) || camelCase.test(word) || wordWithNumber.test(word);
