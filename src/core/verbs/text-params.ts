// Says which parameters of a verb that runs text no rule sees.

import type { RunsText } from "./verb-traits.ts";

export const isTextParam = (text: RunsText | undefined, param: string): boolean =>
  text !== undefined && [...text.freeIn, ...text.valuesIn].includes(param);
