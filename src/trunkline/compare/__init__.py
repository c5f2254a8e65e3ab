"""The command compare: queries another name server, and compares its answers with those of this node.

command       the options and the exit code
exported      the names, types and lines in a provider's export
plan          which names, types and lines are queried, and how often
records       answers in a form that is the same for both sides
this_node     what this node can answer to a client, with the share of each record
other_server  sends queries to the other server, and repeats those that get no usable response
pace          the rate of these queries
draws         repeats one question until its answers can be judged
shares        the statistics of weighted answers
comparer      one round over all names
result        what a round has found
report        the result as text
watch         repeats the rounds, and logs what changes
"""
