// Shortens polite phrases that would read as a condition, a second command or an amount.

const you = "(?:you|u|someone|somebody|we)";
const courtesies = [
  `(?:when(?:ever)?|if) ${you} (?:get|have|got|has|gets) (?:a |the |some )?(?:sec(?:ond)?|chance|minute|min|moment|time),?`,
  `if ${you} (?:don'?t|wouldn'?t|do not) mind,?`,
  `(?:i'?d|i would) (?:really )?(?:appreciate it|be grateful|love it) if ${you} (?:could|would|can)`,
  `(?:it'?d|it would|would) be (?:great|nice|good|awesome|helpful) (?:if ${you} (?:could|would|can)|to)`,
  `(?:i was |i'?m |just )?wondering (?:if|whether) ${you} (?:could|would|can)`,
  `(?:would|could) you be so (?:kind|good) (?:as )?to`,
  `(?:would it be|is it) possible (?:for you )?to(?=.*\\b(?:please|pls)\\b)|would it be possible to`,
  `do (?:me|us) a (?:favou?r|solid)(?:,| and)`,
  `sorry to (?:bother|bug) you,?(?: but)?`,
];
const courtesy = new RegExp(`(?<![\\w"'-])(?:${courtesies.join("|")})(?![\\w-])`, "gi");

/** The reason and quoted text stay as typed. */
export function withoutCourtesy(text: string): string {
  const end = /\bbecause\b|"/i.exec(text)?.index ?? text.length;
  const start = text.slice(0, end).replace(courtesy, "please");
  return start.replace(/\b(?:double|triple)[- ](?=check\b)/gi, "") + text.slice(end);
}
