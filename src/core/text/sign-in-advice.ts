// The sentences that tell a person to sign in. A refusal that starts with this advice does not repeat them.

export const signInAdvice = {
  notSignedIn: "You are not signed in.",
  thenRetry: "Type `/ops login`, then try again.",
  command: "To sign in: `/ops login`",
  typeCommand: "To sign in, type `/ops login`",
};

export const signInFirst = `${signInAdvice.notSignedIn} ${signInAdvice.thenRetry}`;

export const withoutSignInAdvice = (text: string): string =>
  Object.values(signInAdvice)
    .reduce((rest, advice) => rest.replaceAll(` ${advice}`, ""), ` ${text}`)
    .trim();
