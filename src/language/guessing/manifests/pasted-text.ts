// Repairs what Slack or a keyboard has done to a pasted manifest, and says so.

export interface Repaired {
  readonly text: string;
  readonly notes: readonly string[];
}

/** Only a pair around a whole key or value is YAML's own. Others belong to a sentence. */
const quotedScalar = /(?<=^ *|[:-] +|[[{,] *)(?:[“”]([^“”"\n]*)[“”]|[‘’]([^‘’'\n]*)[‘’])(?= *(?:$|[:,\]}#]))/gm;

export function repairPasted(pasted: string): Repaired {
  const notes: string[] = [];

  const indented = pasted.replaceAll(/^[ \u00a0]+/gm, (spaces) => " ".repeat(spaces.length));
  if (indented !== pasted) notes.push("No-break spaces before its lines became plain ones.");
  if (indented.includes("\u00a0")) notes.push("It has a no-break space within a line, which was kept.");

  const text = indented.replace(quotedScalar, (_, double?: string, single?: string) =>
    double === undefined ? `'${single}'` : `"${double}"`,
  );
  if (text !== indented) notes.push("Curly quotes around values became straight ones.");
  if (/[“”‘’]/.test(text)) notes.push("It has curly quotes within a value, which were kept.");

  return { text, notes };
}
