// What features may use to resolve a command's arguments, and write them as text.

export { findVerb } from "../hooks.ts";
export { offeredCommand } from "../offer-request.ts";
export { findAccessScope } from "../resolve/access-place.ts";
export {
  commandText,
  flagName,
  formatRequestAgainHint,
  inQuotes,
  keyValuesParam,
  verbatimParam,
} from "../resolve/command-text.ts";
export { channelDefaults, findDefaultScope } from "../resolve/default-scope.ts";
export { type Invoked, invokeAgain, readInvocation, withArgument } from "../resolve/invoke-again.ts";
export { isBuiltInKind } from "../resolve/kind-names.ts";
export type { Parsed, Verbs } from "../resolve/parsed.ts";
export { resolveTarget } from "../resolve/resolve.ts";
export { exactTarget, readTarget } from "../resolve/target.ts";
export type { DefaultScope, TargetQuery } from "../resolve/target-query.ts";
