package yaml

// Word reads a text that must be one of the valid words, for the sample's Decoder.
func (c *Context) Word(node *Node, name string, valid []string) (string, bool) {
	text, ok := c.text(node)
	return text, ok && c.checkText(node, text, rules{name: name, enum: valid})
}
