// Drops the shell's comments from a pasted line.

import type { Verbs } from "../parsed.ts";
import { splitVerbatim } from "../verbatim/split.ts";

const pastedStart = /^[\s`]*(?:\$ +)?(?:kubectl|kc?|oc|helm|flux|argocd|get|describe|logs|top|events) /i;
const quoteOrComment = /'[^']*'|"[^"]*"|“[^”]*”|‘[^’]*’|\s(?:because|--reason)\b.*|(\s#[^\n`]*)/gis;

export function withoutComments(slackText: string, verbs: Verbs): string {
  if (!slackText.includes("#") || !pastedStart.test(slackText) || splitVerbatim(slackText, verbs)) return slackText;
  return slackText.replace(quoteOrComment, (whole, comment?: string) => (comment === undefined ? whole : ""));
}
