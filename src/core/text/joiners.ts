// Matches the invisible Unicode joiners that emoji and some scripts need.
// Joiners are left as typed only where they change what is shown.

/** One emoji made of several: 👩 + joiner + 💻. */
const emoji = String.raw`\u{200D}(?<=[\p{Extended_Pictographic}\p{Emoji_Modifier}]\uFE0F?\u{200D})(?=\p{Extended_Pictographic})`;

/** The flags of England, Scotland and Wales, the only ones in use that are spelt with tags (Unicode UTS 51, emoji tag sequences). */
const flags = String.raw`\u{E0067}(?<=\u{1F3F4}.)\u{E0062}(?:\u{E0065}\u{E006E}\u{E0067}|\u{E0073}\u{E0063}\u{E0074}|\u{E0077}\u{E006C}\u{E0073})\u{E007F}`;

/** Signs that silence a vowel in the scripts of South Asia: a joiner after one decides how the letters around it are written. */
const virama = String.raw`[\u094D\u09CD\u0A4D\u0ACD\u0B4D\u0BCD\u0C4D\u0CCD\u0D3B\u0D3C\u0D4D\u0DCA\u1039]`;
const conjunct = String.raw`[\u{200C}\u{200D}](?<=\p{L}\p{M}*${virama}.)|\u{200D}(?<=\u09B0.)(?=\u09CD)`;

/** Arabic letters that join to the next one. After the others, a non-joiner has no visible effect. */
const joining = String.raw`(?![\u0621-\u0625\u0627\u0629\u062F-\u0632\u0648\u0671-\u0677\u0688-\u0699\u06C0\u06C3-\u06CB\u06CD\u06CF\u06D2\u06D3\u06D5\u06EE\u06EF])(?=\p{L})\p{Script=Arabic}`;
const nonJoiner = String.raw`\u{200C}(?<=${joining}\p{Mn}*.)(?=\p{Mn}*(?=\p{L})\p{Script=Arabic})`;

/** Source of a pattern with the flag u: RFC 5892, appendix A, for joiners within words, and emoji. */
export const neededJoiner = [emoji, flags, conjunct, nonJoiner].join("|");
