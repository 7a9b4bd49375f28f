<?xml version="1.0"?>
<rss version="2.0"><channel><title>Blog</title><link>https://blog.example.com/</link>
<item><title>One</title><link>https://blog.example.com/1</link><guid>one</guid></item>
<item><title>Two</title><link>https://blog.example.com/2</link><guid>two</guid></item>
</channel></rss>
