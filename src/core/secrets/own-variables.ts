// Says which environment variables belong to the bot itself, and are never passed to another program.

export const isOwnVariable = (name: string): boolean => /^(SLACK|COUNTERSIGN)_/.test(name);
