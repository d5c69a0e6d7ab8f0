// Parses a CLI usage line into its command, operands and flags.

export interface Usage {
  readonly text: string;
  /** Such as `policy`, `why`. */
  readonly words: readonly string[];
  readonly operands: readonly string[];
  readonly flags: readonly Flag[];
}

export interface Flag {
  readonly name: string;
  /** As the line writes it, such as `FILE`; null for a switch. */
  readonly value: string | null;
  readonly isNeeded: boolean;
}

/** Such as `CLUSTER: [--context NAME]`, which says what `CLUSTER` stands for in a usage. */
const definition = /^([A-Z]+): (.*)/;

/** Lines as a release kept them: what begins with a bracket or a flag goes on with the one before. */
export function usagesIn(lines: readonly string[]): readonly Usage[] {
  const whole: string[] = [];
  for (const line of lines) {
    if (/^[[-]/.test(line)) whole.push(`${whole.pop() ?? ""} ${line}`);
    else whole.push(line);
  }
  const defined = new Map(whole.map((line) => definition.exec(line)).map((found) => [found?.[1], found?.[2]]));
  return whole
    .filter((line) => !definition.test(line))
    .map((line) => usageOf(line.replace(/(?<= )[A-Z]+(?= \[|$)/g, (word) => defined.get(word) ?? word)));
}

function usageOf(text: string): Usage {
  const [, ...tokens] = text.split(/\s+/);
  const end = tokens.findIndex((token) => !/^[a-z][a-z-]*$/.test(token));
  const words = end === -1 ? tokens : tokens.slice(0, end);
  const found = text.matchAll(/(?<=[\s[])(--?[a-z][a-z-]*)(?: ([^\s[\]|-][^\s[\]]*))?/g);
  const flags = [...found].map(({ 1: name = "", 2: value = null, index }) => ({
    name,
    value,
    isNeeded: depthAt(text, index) === 0,
  }));
  const bare = text.replace(/\[[^\]]*\]+/g, " ").replace(/(?<=\s)--?[a-z][a-z-]* [^\s-]\S*/g, " ");
  return { text, words, operands: bare.match(/\b[A-Z][A-Z_]+\b/g) ?? [], flags };
}

function depthAt(text: string, index: number): number {
  const before = text.slice(0, index);
  return before.split("[").length - before.split("]").length;
}
