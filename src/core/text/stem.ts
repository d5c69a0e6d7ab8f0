// Reduces an English word to a form that its plural and its tenses share: `stopped` and `stops` become `stop`.

/** These words only look inflected, so they keep their endings. */
const uninflected = /^(?:this|has|was|does|his|news|need|thing|ping|bring|\w*(?:ss|us|thing)|.{1,2}|\w*\W.*)$/;

export function stem(word: string): string {
  if (uninflected.test(word)) return word;
  const singular = word.replace(/ie[sd]$/, "y").replace(/(?<=ss|us|ch|sh|x)es$|s$/, "");
  const bare = singular.replace(/(?<=[aeiouy].+|^us)(?:ing|(?<!e)ed)$/, "");
  return bare.replace(/([bdgmnpt])\1$/, "$1").replace(/(?<=...)e$/, "");
}
