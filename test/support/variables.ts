// Changes this process's environment until a test ends.

/** `undefined` removes a variable. */
export function useVariables(t: { after(end: () => void): void }, values: NodeJS.ProcessEnv): void {
  const before = Object.fromEntries(Object.keys(values).map((name) => [name, process.env[name]]));
  t.after(() => set(before));
  set(values);
}

function set(values: NodeJS.ProcessEnv): void {
  for (const [name, value] of Object.entries(values)) {
    if (value === undefined) delete process.env[name];
    else process.env[name] = value;
  }
}
