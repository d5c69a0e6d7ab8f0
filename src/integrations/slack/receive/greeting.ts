// Lists what may stand before a mention without changing the command: greetings, other mentions and friendly emoji.
// Anything else may be a place, a time or a warning, in any language.

const hello = "hi|hey|heya|hiya|hello|howdy|yo|greetings|dear|morning|good (?:morning|afternoon|evening|day)";
/** These count only after a greeting. Alone, “all” may be a target. */
const listeners = "there|all|everyone|everybody|team|folks|guys";
const courtesy = "ok|okay|alright|please|pls|plz|thanks|thank you|thx|cc";

/** Matches words that each end with a space. */
const greeting = new RegExp(`^(?:(?:${hello}) (?:(?:${listeners}) )?|(?:${courtesy}) )*$`);

/** An emoji such as :no_entry:, :clock9: or a company's :staging: says something, so it is not here. */
const emojiNames =
  `wave pray raised_hands raising_hand point_right point_up +1 thumbsup ok_hand muscle clap saluting_face
  smile smiley grinning grin blush slightly_smiling_face simple_smile wink sweat_smile sunglasses hugging_face heart
  robot_face rocket ship shipit fire rotating_light ambulance sos zap sparkles tada eyes wrench hammer_and_wrench gear
  coffee sunny mega loudspeaker bell white_check_mark crossed_fingers`.split(/\s+/);

/** Slack's own clients send names. These come from others. */
const emojiSigns =
  /[👋🙏🙌🙋👉👍👌💪👏🫡😄😃😀😁😊🙂😉😅😎🤗❤🤖🚀🚢🔥🚨🚑🆘⚡✨🎉👀🔧🛠⚙☕☀📣📢🔔✅🤞]|\p{Emoji_Modifier}|\uFE0F/gu;

/** People and groups. A channel's name may mean a place. */
const otherMention = /<(?:@[UW]|!subteam\^|!(?:here|channel|everyone)\b)[^<>]*>/g;

/** No question mark, and nothing that quotes or strikes through. */
const separators = /(?:&amp;|[\s,.!:;*_–—-])+/;

/** `text` is Slack's markup. True also for "". */
export function isOnlyGreeting(text: string): boolean {
  const withoutSigns = text.replace(otherMention, " ").replace(emojiSigns, " ").toLowerCase();
  const withoutEmoji = withoutSigns.replace(/:([\w+-]+):(?::skin-tone-\d:)?/g, (_, name: string) =>
    emojiNames.includes(name) ? " " : " emoji ",
  );
  const words = withoutEmoji.split(separators).filter((word) => word !== "");
  return greeting.test(words.map((word) => `${word} `).join(""));
}
