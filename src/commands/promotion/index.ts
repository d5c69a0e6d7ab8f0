// Lists the verb that promotes images from one environment to the next.
import { promotion } from "./promotion.ts";

export const promotionVerbs = { title: "Promotion", verbs: [promotion] } as const;
