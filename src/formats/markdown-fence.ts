// Finds the fence of a Markdown code block, as it gets pasted from web pages and chats.

/** Call it only for a text that has failed to parse. An indented fence further down may be part of a value. */
export function findMarkdownFence(text: string): { readonly line: number; readonly message: string } | undefined {
  const lines = text.split('\n')
  const firstIndex = lines.findIndex(line => line.trim() !== '')
  const fenceIndex = lines.findIndex((line, index) => (index === firstIndex ? line.trim() : line).startsWith('```'))
  if (fenceIndex === -1) return undefined

  return { line: fenceIndex + 1, message: 'there is a Markdown fence; delete the lines that begin with ```' }
}
