// Removes secrets from a program's error, which may quote any input value without the name that marks it as a secret.
import { timeSlices } from "../../core/async/event-loop.ts";
import { withoutFileSecrets } from "../../core/secrets/secrets.ts";

const holdsSecrets = /\bkind["']?\s*:\s*["']?Secret\b|\bstringData\b|\bsecretGenerator\b/;
const isManifest = /\bapiVersion["']?\s*:/;
/** These files of a chart hold no values. Their words also appear in Helm's own messages. */
const holdsNoValues = /^(?:chart|helm-charts)\/.*(?:\btemplates\/|(?:\.tgz|\.md|\.lock|\.helmignore|LICENSE)$)/;
const harmlessLine = /^[\s-]*(?:apiVersion|kind|name|namespace|type):[^{,]*$/;
const word = /[^\s"'`{}[\],:=\\]{4,}/g;
/** kustomize appends it to Helm's error. It has only the bot's temporary paths. */
const helmCommandLine = /\s*(?:Use --debug flag[^\n]*\s*)?: unable to run: '.*/s;
const maxScannedCharacters = 1_000_000;

export async function safeError(error: string, files: ReadonlyMap<string, string | Buffer>): Promise<string> {
  // Go prints a non-text value as a list of bytes, and the YAML parser quotes a value's start.
  let excerpt = error
    .slice(0, 5_000)
    .replace(helmCommandLine, "")
    .replaceAll(/\[\d+(?: \d+){3,}\]?|`[^`]*`/g, "***");
  const pause = timeSlices();
  for (const [name, data] of files) {
    if (holdsNoValues.test(name)) continue;
    const text = data.toString();
    // A generator can read any file, and nothing in that file marks it as secret.
    const isSecret = holdsSecrets.test(text) || (!/\.(?:ya?ml|json)$/.test(name) && !isManifest.test(text));
    if (isSecret) excerpt = withoutFileWords(text, excerpt);
    else if (text.length <= maxScannedCharacters) excerpt = withoutFileSecrets(text, excerpt);
    await pause();
  }
  return excerpt.trim().replace(/\.$/, "");
}

function withoutFileWords(file: string, text: string): string {
  const values = file
    .split("\n")
    .filter((line) => !harmlessLine.test(line))
    .map((line) => line.replace(/^[\s-]*[\w./-]+:(?=\s|$)/, ""));
  const words = new Set(values.flatMap((value) => value.match(word) ?? []));
  return text.replaceAll(word, (token) => (words.has(token) || words.has(token.replace(/\W+$/, "")) ? "***" : token));
}
