// Remembers a function's answers for the length of one check. A refusal is remembered too, so an outage is waited for once.

export function once<A extends readonly unknown[], R>(ask: (...given: A) => R): (...given: A) => R {
  const answers = new Map<string, { readonly value: R }>();
  return (...given) => {
    const key = JSON.stringify(given);
    const answer = answers.get(key) ?? { value: ask(...given) };
    answers.set(key, answer);
    return answer.value;
  };
}
