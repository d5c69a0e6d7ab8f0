// Refuses a line that does not begin with a verb, and suggests the verb that was probably meant. It offers no button.
// People in Slack get more: dispatch goes on to read the line as a phrase.

import { pluginOfVerb, pluginVerbName } from "../../core/config/plugins.ts";
import { type Hint, retypePart, usagePart } from "../../core/hint.ts";
import { type Refusal, refuse, withCause } from "../../core/refusal.ts";
import { isOneEditApart, nearest } from "../../core/text/nearest.ts";
import { shownVerbWords, verbWord } from "../../core/verbs/verb-aliases.ts";
import type { Verbs } from "../../dispatch/resolve/parsed.ts";
import { translate } from "./tools/translate.ts";

/** The whole command with this verb in place of the first word, or null if the other words don't fit it. */
type AsTyped = (verb: string) => string | null;

export function unknownVerb(words: readonly string[], verbs: Verbs, asTyped: AsTyped): Refusal {
  const first = (words[0] ?? "").toLowerCase();
  const ofPlugin = checkPluginVerb(words, verbs);
  if (ofPlugin !== null) return ofPlugin;
  const hint = hintFor(words, verbs, asTyped);
  const refusal = refuse("no-such-verb", `Unknown command “${first}”.`, hint ?? "List of commands: `/ops help`");
  return hint === null ? withCause("no-similar-verb", refusal) : refusal;
}

/** Returns null unless the line begins with a plugin's name. Another tool's line keeps its translation. */
function checkPluginVerb(words: readonly string[], verbs: Verbs): Refusal | null {
  const [plugin = "", word = ""] = words.join(" ").toLowerCase().split(/[ /]/, 2);
  const names = [...verbs.keys()].filter((name) => pluginOfVerb(name) === plugin);
  if (names.length === 0 || translate(words, verbs) !== null) return null;
  const typed = pluginVerbName(plugin, word);
  if (verbs.has(typed))
    return refuse("no-such-verb", `Write “${plugin} ${word}” as ${typed}.`, usagePart(`help ${typed}`));
  const list = `Its commands: \`/ops help ${plugin}\``;
  if (word === "") return refuse("no-such-verb", `The plugin ${plugin} needs a command after its name.`, list);
  const known = names.map((name) => name.slice(plugin.length + 1));
  // “rabbitmq is down” is a phrase, even if the plugin has the verb `isolate`.
  const [near] = word.length > 2 ? nearest(word, known, 1) : [];
  const message = `The plugin ${plugin} has no command “${word}”.`;
  if (near === undefined) return refuse("no-such-verb", message, list);
  const hint = `Did you mean ${pluginVerbName(plugin, near)}? ${list}`;
  return withCause("misspelt-plugin-verb", refuse("no-such-verb", message, hint));
}

function hintFor(words: readonly string[], verbs: Verbs, asTyped: AsTyped): Hint | null {
  const first = (words[0] ?? "").toLowerCase();
  const translated = translate(words, verbs);
  if (translated?.workload !== undefined)
    return "Name the workload itself. An app's objects: `/ops apps APP --objects`";
  if (translated !== null && !translated.command.includes("`"))
    return [translated.note, translated.advice ?? [], retypePart(translated.command)];
  const all = shownVerbWords(verbs.keys());
  if (all.some((word) => word.startsWith(`${first} `))) return `Commands that begin with it: \`/ops help ${first}\``;
  const synonym = [...verbs.values()].find(({ phrases = [] }) =>
    phrases.some(({ synonyms }) => synonyms?.split(" ").includes(first)),
  );
  // Short words are one letter away from many others: `what` and `halt`.
  const alike = all.find((word) => first.length > 4 && word[0] === first[0] && isOneEditApart(first, word));
  const word = synonym === undefined ? alike : verbWord(synonym.name);
  if (word === undefined) return null;
  const whole = asTyped(word);
  return whole === null ? [`Did you mean ${word}?`, usagePart(`help ${word}`)] : `Did you mean \`/ops ${whole}\`?`;
}
