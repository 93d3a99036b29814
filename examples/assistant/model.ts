// Stands for a language model's API, which streams its answer word by word.

const WORD_MS = 100;
const ANSWER = "Your contract runs until the end of March, and then renews for a year unless you " +
  "give notice. The notice must arrive in writing, at least thirty days before that date. The " +
  "price may rise once in each year, by no more than three percent. If it rises by more, you may " +
  "leave at once, and you get back what you have paid in advance.";

/** Yields the words of an answer, each with the space after it. */
export async function* generate(prompt: string): AsyncGenerator<string> {
  const text = prompt.startsWith("tool:") ? `The email was ${prompt.slice(5)}.` : ANSWER;
  for (const word of text.split(" ")) {
    await new Promise((resolve) => setTimeout(resolve, WORD_MS));
    yield `${word} `;
  }
}

/** Whether the model wants to call the tool that sends an email. */
export function wantsEmail(question: string): boolean {
  return /email/i.test(question);
}
