// Each answer was judged by reading it. It is right where it names the object that the case expects, and its cause: the case then
// has the cause's name in `as`. What is wrong is here, by the case's name, with how.
export const wrong: Readonly<Record<string, string>> = {};
