// Changes this process's environment until a test ends.

interface Teardown {
  after(end: () => void): void;
}

/** The first values that each test replaced. Its hooks run in the order in which they were added. */
const replaced = new WeakMap<Teardown, NodeJS.ProcessEnv>();

/** `undefined` removes a variable. */
export function useVariables(t: Teardown, values: NodeJS.ProcessEnv): void {
  const before = Object.fromEntries(Object.keys(values).map((name) => [name, process.env[name]]));
  replaced.set(t, { ...before, ...replaced.get(t) });
  t.after(() => set(replaced.get(t) ?? {}));
  set(values);
}

function set(values: NodeJS.ProcessEnv): void {
  for (const [name, value] of Object.entries(values)) {
    if (value === undefined) delete process.env[name];
    else process.env[name] = value;
  }
}
