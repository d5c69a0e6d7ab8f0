// The sentences that tell a person to sign in. In a hint, give them the topic `sign-in`, so that they are not repeated.

export const signInAdvice = {
  notSignedIn: "You are not signed in.",
  thenRetry: "Type `/ops login`, then try again.",
  command: "To sign in: `/ops login`",
  typeCommand: "To sign in, type `/ops login`",
};

export const signInFirst = `${signInAdvice.notSignedIn} ${signInAdvice.thenRetry}`;
