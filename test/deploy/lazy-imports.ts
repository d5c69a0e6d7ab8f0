// Prints what import() gives of a CommonJS library and of an ES module, for lazy-imports.test.ts.
const { parse, default: whole } = await import("yaml");
const { default: canonicalize } = await import("canonicalize");
process.stdout.write(JSON.stringify([typeof parse, typeof whole.parse, typeof canonicalize]));

export {};
